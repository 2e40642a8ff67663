package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.DiskBaseline;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Reason;
import io.stele.perf.report.LoadCurves;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;

/**
 * The lowest latency that a durable put can have on this host. A server thread appends whatever has arrived over
 * loopback to a file, syncs it, and replies with one byte per request. The load is an open loop.
 */
final class HostFloor {
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private HostFloor() {}

    static LoadCurves.Step measure(Path directory, long rate, Duration duration, int requestLength)
            throws IOException, InterruptedException {
        long total = Math.max(1, rate * duration.toMillis() / 1000);
        Path file = Files.createTempFile(directory, "floor", ".log");
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try (FileChannel log = DiskBaseline.filled(file, DiskBaseline.FILE_LENGTH);
                ServerSocketChannel listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel client = SocketChannel.open(listener.getLocalAddress())
                        .setOption(StandardSocketOptions.TCP_NODELAY, true);
                SocketChannel server = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true)) {
            Future<Void> served = threads.submit(() -> serve(server, log, requestLength));
            long beginNs = System.nanoTime();
            long endNs = beginNs + 2 * duration.toNanos();
            LongUnaryOperator dueNs = number -> beginNs + (long) (number * 1e9 / rate);
            Future<Histogram> replies = threads.submit(() -> receive(client, dueNs));
            ByteBuffer request = ByteBuffer.allocateDirect(requestLength);
            long sent = 0;
            for (; sent < total && System.nanoTime() - endNs < 0; sent++) {
                Pacing.waitUntil(dueNs.applyAsLong(sent));
                client.write(request.clear());
            }
            client.shutdownOutput();
            served.get();
            Histogram latencies = replies.get();
            return LoadCurves.Step.of(rate, sent * 1e9 / (System.nanoTime() - beginNs), latencies, total - sent);
        } catch (ExecutionException e) {
            throw new BenchException("cannot measure the floor: " + Reason.of(e.getCause()), e);
        } finally {
            threads.shutdownNow();
            Files.delete(file);
        }
    }

    private static Void serve(SocketChannel peer, FileChannel log, int requestLength) throws IOException {
        ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES_MAX);
        ByteBuffer replies = ByteBuffer.allocateDirect(BATCH_BYTES_MAX);
        try (peer) {
            for (long received = 0; peer.read(batch.clear()) > 0; received += batch.limit()) {
                log.write(batch.flip(), received % (DiskBaseline.FILE_LENGTH - BATCH_BYTES_MAX));
                log.force(false);
                long complete = (received + batch.limit()) / requestLength - received / requestLength;
                peer.write(replies.clear().limit((int) complete));
            }
        }
        return null;
    }

    private static Histogram receive(SocketChannel peer, LongUnaryOperator dueNs) throws IOException {
        Histogram latencies = new Histogram(3);
        ByteBuffer replies = ByteBuffer.allocateDirect(BATCH_BYTES_MAX);
        while (peer.read(replies.clear()) > 0) {
            long nowNs = System.nanoTime();
            for (int i = 0; i < replies.position(); i++) {
                latencies.recordValue(nowNs - dueNs.applyAsLong(latencies.getTotalCount()));
            }
        }
        return latencies;
    }
}
