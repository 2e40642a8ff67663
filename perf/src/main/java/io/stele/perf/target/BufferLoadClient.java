package io.stele.perf.target;

import io.stele.client.BufferClient;
import io.stele.client.BufferReply;
import io.stele.client.BufferRequest;
import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.perf.load.Completion;
import io.stele.perf.load.ForwardingClient;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The buffer API of the Java client, with a thread that polls. The lock lets the pacer of an open loop send as well.
 * Leases and watches use the futures.
 */
final class BufferLoadClient implements ForwardingClient, BufferClient.Handler {
    private static final int POLLED_MAX = 64;
    private static final long WAIT_MS = 20;

    /** Encodes one request. */
    private interface Encoder extends UnaryOperator<BufferRequest> {}

    private record Call(Operation operation, int valueLength, Completion completion, Encoder encoder) {}

    private final LoadClient futures;
    private final BufferClient client;
    private final Duration timeout;
    private final UnsafeBuffer keyView = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer valueView = new UnsafeBuffer(0, 0);
    private final Long2ObjectHashMap<Call> sent = new Long2ObjectHashMap<>();

    /** The load's limit of outstanding requests bounds it. */
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();

    private long nextToken;
    private volatile boolean isClosed;

    BufferLoadClient(SteleClient owner, Duration timeout) {
        this.timeout = timeout;
        futures = new SteleLoadClient(owner, timeout);
        client = owner.newBufferClient();
        Thread poller = new Thread(this::poll, "bench-poller");
        poller.setDaemon(true);
        poller.start();
    }

    @Override
    public LoadClient next() {
        return futures;
    }

    @Override
    public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
        send(
                Operation.PUT,
                length,
                completion,
                request -> request.put(key(key), 0, key.length, values(values), offset, length));
    }

    @Override
    public void get(byte[] key, boolean serializable, Completion completion) {
        send(
                Operation.GET,
                0,
                completion,
                request -> request.get(key(key), 0, key.length, SteleLoadClient.reading(serializable)));
    }

    @Override
    public void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
        send(
                Operation.TXN,
                length,
                completion,
                request -> request.txn()
                        .ifModRevision(key(key), 0, key.length, Compare.Relation.GREATER, 0)
                        .put(key(key), 0, key.length, values(values), offset, length)
                        .orElse()
                        .get(key(key), 0, key.length));
    }

    @Override
    public void delete(byte[] key, Completion completion) {
        send(Operation.DELETE, 0, completion, request -> request.delete(key(key), 0, key.length));
    }

    @Override
    public void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
        GetOptions options =
                SteleLoadClient.reading(serializable).withRange(Bytes.of(to)).withLimit(limit);
        send(Operation.LIST, 0, completion, request -> request.get(key(from), 0, from.length, options));
    }

    private UnsafeBuffer key(byte[] bytes) {
        keyView.wrap(bytes);
        return keyView;
    }

    private UnsafeBuffer values(byte[] bytes) {
        valueView.wrap(bytes);
        return valueView;
    }

    private synchronized void send(Operation operation, int valueLength, Completion completion, Encoder encoder) {
        waiting.add(new Call(operation, valueLength, completion, encoder));
        sendWaiting();
    }

    private void sendWaiting() {
        while (!waiting.isEmpty()) {
            BufferRequest request = client.tryClaim();
            if (request == null) {
                return;
            }
            Call call = waiting.remove();
            BufferRequest encoded = call.encoder.apply(request);
            (timeout.isZero() ? encoded : encoded.timeout(timeout)).send(nextToken);
            sent.put(nextToken++, call);
        }
    }

    private void poll() {
        while (!isClosed) {
            synchronized (this) {
                client.poll(this, POLLED_MAX);
                sendWaiting();
            }
            client.await(WAIT_MS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void onReply(long token, BufferReply reply) {
        Call call = sent.remove(token);
        long keys = switch (call.operation) {
            case PUT, TXN, CAS, LOCK -> reply.succeeded() ? 1 : 0;
            case DELETE -> reply.count();
            case GET, LIST -> 0;
        };
        long bytes = keys * call.valueLength;
        for (; reply.hasNextPair(); keys++) {
            bytes += reply.nextPair().valueLength();
        }
        call.completion.onSuccess(keys, bytes);
    }

    @Override
    public void onFailure(long token, SteleException failure) {
        sent.remove(token).completion.onFailure(Reason.of(failure));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
