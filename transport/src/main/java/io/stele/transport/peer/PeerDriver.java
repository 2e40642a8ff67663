package io.stele.transport.peer;

import io.aeron.Aeron;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.PublicationErrorFrameHandler;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.reports.LossReportUtil;
import io.aeron.exceptions.StorageSpaceException;
import io.aeron.logbuffer.FrameDescriptor;
import io.stele.transport.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * The embedded media driver and its client, set up for members that send heartbeats every few dozen milliseconds.
 *
 * <p>Times: a peer that has fallen silent is given up after one second, and one that comes back under the same address
 * is heard at once, whatever is left of its earlier life. A pause of this process of any length ends nothing: only we
 * use the driver, so its patience with its client is a day.
 */
final class PeerDriver implements AutoCloseable {
    /** Streams of one kind that may come in: two lives of each of the most members there may be. */
    static final int SESSIONS_MAX = 64;

    private static final long TIMEOUT_MS = TimeUnit.DAYS.toMillis(1);

    private static final int FIRST_STREAM_ID = 1;
    private static final int URGENT_TERM_LENGTH = 256 * 1024;
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;
    private static final int IPV6_AND_UDP_HEADER_LENGTH = 48;
    private static final int WINDOW_MAX = 1024 * 1024;
    private static final int SOCKET_BUFFER_MAX = 2 * 1024 * 1024;
    private static final int CONTROL_BUFFER_LENGTH = 1024 * 1024;

    /** The least there may be, for 8192 counters; five times as much goes to files. */
    private static final int COUNTERS_LENGTH = 1024 * 1024;

    /** The driver's own files, which it maps and writes to without asking whether there is room. */
    private static final long ROOM_MIN = 16L * 1024 * 1024;

    /** The most duty cycles of the driver in one run. */
    static final int ROUNDS_MAX = 64;

    private final Path directory;
    private final DatagramLayer layer;
    private final MediaDriver driver;
    private final Aeron aeron;
    private final AgentInvoker driverInvoker;
    private final AgentInvoker clientInvoker;

    private PeerDriver(Path directory, DatagramLayer layer, MediaDriver driver, Aeron aeron) {
        this.directory = directory;
        this.layer = layer;
        this.driver = driver;
        this.aeron = aeron;
        driverInvoker = driver.sharedAgentInvoker();
        clientInvoker = aeron.conductorAgentInvoker();
    }

    static PeerDriver launch(
            PeerLinkContext context,
            DatagramLayer layer,
            ErrorHandler errorHandler,
            PublicationErrorFrameHandler refusals)
            throws IOException {
        // What finds no room in the driver's log would go to the standard error, each time that it happens. We log it.
        if (System.getProperty(CommonContext.FALLBACK_LOGGER_PROP_NAME) == null) {
            System.setProperty(CommonContext.FALLBACK_LOGGER_PROP_NAME, "no_op");
        }
        delete(context.directory); // what a killed process has left
        long room = context.directory.toAbsolutePath().getParent().toFile().getUsableSpace();
        if (room < ROOM_MIN) {
            throw new StorageSpaceException("not enough space for peer buffers in " + context.directory + ": " + room
                    + " bytes free, " + ROOM_MIN + " needed");
        }
        PrivateFiles.createDirectory(context.directory); // fails if another user has made it since
        Map<Integer, DatagramChannel> wildcards = new HashMap<>();
        EpochClock clock = steadyClock();
        MediaDriver driver = null;
        try {
            driver = MediaDriver.launch(driverContext(context, errorHandler)
                    .epochClock(clock)
                    .sharedIdleStrategy(new Spinning(layer))
                    .receiveChannelEndpointSupplier((channel, dispatcher, status, own) ->
                            new PeerReceiveEndpoint(channel, dispatcher, status, own, wildcards, layer))
                    .sendChannelEndpointSupplier(
                            (channel, status, own) -> new PeerSendEndpoint(channel, status, own, layer)));
            fillLossReport(context);
            Aeron.Context clientContext = new Aeron.Context()
                    .aeronDirectoryName(buffersIn(context.directory).toString())
                    .epochClock(clock)
                    .errorHandler(errorHandler)
                    .publicationErrorFrameHandler(refusals)
                    .driverTimeoutMs(TIMEOUT_MS) // it sees an old sign of life right after a pause of the process
                    .useConductorAgentInvoker(true);
            if (!context.dedicated) {
                clientContext.driverAgentInvoker(driver.sharedAgentInvoker());
            }
            return new PeerDriver(context.directory, layer, driver, Aeron.connect(clientContext));
        } catch (RuntimeException e) {
            CloseHelper.close(driver);
            delete(context.directory);
            throw e;
        }
    }

    /** Aeron creates its own directory with the default permissions, so that one lies within a private one. */
    static Path buffersIn(Path directory) {
        return directory.resolve("aeron");
    }

    /** Follows no symbolic link. */
    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    /** The driver and its client time each other out by this clock, so it must not follow steps of the wall clock. */
    private static EpochClock steadyClock() {
        long startMs = System.currentTimeMillis();
        long startNs = System.nanoTime();
        return () -> startMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    /** It is mapped without having been written: on a full disk the first loss of a packet would end the process. */
    private static void fillLossReport(PeerLinkContext context) {
        Path report = buffersIn(context.directory).resolve(LossReportUtil.LOSS_REPORT_FILE_NAME);
        try (FileChannel file = FileChannel.open(report, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate((int) file.size());
            while (zeros.hasRemaining()) {
                file.write(zeros);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot allocate " + report, e);
        }
    }

    private static MediaDriver.Context driverContext(PeerLinkContext context, ErrorHandler errorHandler) {
        int receiveBuffer = grantedReceiveBuffer();
        return new MediaDriver.Context()
                .aeronDirectoryName(buffersIn(context.directory).toString())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .warnIfDirectoryExists(false)
                .threadingMode(context.dedicated ? ThreadingMode.SHARED : ThreadingMode.INVOKER)
                .asyncExecutorEnabled(false)
                .errorHandler(errorHandler)
                .streamSessionLimit(SESSIONS_MAX)
                .termBufferSparseFile(context.inMemory) // a dozen megabytes cost the node's thread as many milliseconds
                .performStorageChecks(true)
                .lowStorageWarningThreshold(0)
                .counterValuesBufferLength(COUNTERS_LENGTH)
                .socketRcvbufLength(receiveBuffer)
                .socketSndbufLength(Math.min(SOCKET_BUFFER_MAX, grantedSendBuffer()))
                .initialWindowLength(Math.min(WINDOW_MAX, receiveBuffer))
                .conductorBufferLength(CONTROL_BUFFER_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)
                .imageLivenessTimeoutNs(context.livenessNs)
                .publicationConnectionTimeoutNs(context.livenessNs)
                .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(200))
                .statusMessageTimeoutNs(TimeUnit.MILLISECONDS.toNanos(100))
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(50))
                .untetheredWindowLimitTimeoutNs(TimeUnit.MILLISECONDS.toNanos(300))
                .untetheredRestingTimeoutNs(TimeUnit.MILLISECONDS.toNanos(500))
                .clientLivenessTimeoutNs(TimeUnit.DAYS.toNanos(1))
                .publicationUnblockTimeoutNs(TimeUnit.DAYS.toNanos(2));
    }

    /** What the system gives of what we should like: the window may not be larger. */
    private static int grantedReceiveBuffer() {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_MAX);
            return Math.min(SOCKET_BUFFER_MAX, probe.getOption(StandardSocketOptions.SO_RCVBUF));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a UDP socket", e);
        }
    }

    private static int grantedSendBuffer() {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_MAX);
            return probe.getOption(StandardSocketOptions.SO_SNDBUF);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a UDP socket", e);
        }
    }

    static ChannelUriStringBuilder channel(InetSocketAddress address) {
        return new ChannelUriStringBuilder().media("udp").endpoint(PeerTarget.endpoint(address));
    }

    static int streamId(StreamKind streamKind) {
        return FIRST_STREAM_ID + streamKind.code();
    }

    /** Null if the stream is no lane's. */
    static StreamKind streamKind(int streamId) {
        return StreamKind.of(streamId - FIRST_STREAM_ID);
    }

    /** The same in every release. */
    static int termLength(StreamKind streamKind) {
        return streamKind == StreamKind.URGENT ? URGENT_TERM_LENGTH : BULK_TERM_LENGTH;
    }

    /** The longest UDP payload that needs no IP fragments. */
    static int datagramLength(int pathMtu) {
        return (pathMtu - IPV6_AND_UDP_HEADER_LENGTH) & -FrameDescriptor.FRAME_ALIGNMENT;
    }

    Aeron aeron() {
        return aeron;
    }

    /** Moves packets; returns how much was done, {@link #ROUNDS_MAX} or more if there may be others. */
    int drive(SocketReads.Scope scope) {
        layer.reads().beginRun(driverInvoker == null ? null : scope);
        try {
            int workCount = clientInvoker.invoke();
            for (int round = 0; driverInvoker != null && round < ROUNDS_MAX; round++) {
                // A run that only sends leaves the driver's bookkeeping to the next run that reads.
                boolean isBusy = driverInvoker.invoke() > 0 && scope != SocketReads.Scope.NONE;
                if (!layer.afterCycle() && !isBusy) {
                    break;
                }
                workCount++;
            }
            return workCount;
        } finally {
            layer.reads().endRun();
        }
    }

    /**
     * Whether it is of no use any more. Without its directory it serves the streams that it has and can begin no other:
     * the system clears shared memory away when a user logs out, for one.
     */
    boolean isDead() {
        return aeron.isClosed() || !driver.context().aeronDirectory().exists();
    }

    /** Writing to a sparse buffer on a full file system would stop the process. */
    boolean isLowOnSpace() {
        return driver.context().aeronDirectory().getUsableSpace() < 2 * ROOM_MIN;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(aeron, driver, () -> delete(directory));
    }

    /** For a driver with a thread of its own, which calls this after each duty cycle. */
    private record Spinning(DatagramLayer layer) implements IdleStrategy {
        @Override
        public void idle(int workCount) {
            if (!layer.afterCycle() && workCount == 0) {
                idle();
            }
        }

        @Override
        public void idle() {
            Thread.onSpinWait();
        }

        @Override
        public void reset() {}
    }
}
