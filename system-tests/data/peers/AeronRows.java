package peers;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/** The client of {@link AeronMember}. One thread runs its driver, sends the requests and completes their futures. */
final class AeronRows implements EgressListener {
    /** The address of the script's own namespace. */
    private static final String EGRESS = "|endpoint=10.0.0.254:0";

    /** The future gets the length of the reply's value. */
    private record Request(String key, boolean isPut, CompletableFuture<Integer> reply) {}

    private final Queue<Request> unsent = new ConcurrentLinkedQueue<>();
    private final Long2ObjectHashMap<Request> sent = new Long2ObjectHashMap<>();
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final AgentInvoker driver;
    private final Aeron aeron;
    private final AeronCluster cluster;
    private long nextId;

    private AeronRows(String[] endpoints) throws IOException {
        driver = AeronSettings.launchDriver("aeron-client", ThreadingMode.INVOKER)
                .sharedAgentInvoker();
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName("aeron-client")
                .driverAgentInvoker(driver)
                .useConductorAgentInvoker(true));
        cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeron(aeron)
                .agentInvoker(driver)
                .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30))
                .ingressChannel(AeronSettings.CHANNEL)
                .ingressEndpoints(IntStream.range(0, endpoints.length)
                        .mapToObj(i -> i + "=" + endpoints[i])
                        .collect(Collectors.joining(",")))
                .egressChannel(AeronSettings.CHANNEL + EGRESS)
                .egressListener(this));
    }

    public static void main(String[] args) throws Exception {
        AeronRows client = new AeronRows(args[0].split(","));
        new Thread(client::run, "client").start();
        Rows.Call put = i -> client.request(Rows.KEYS[i], true);
        Rows.Call get = i -> client.request(Rows.KEYS[i], false).thenAccept(Rows::requireWhole);
        Rows.load(put);
        Rows.measure(put, get, get);
    }

    private CompletableFuture<Integer> request(String key, boolean isPut) {
        Request request = new Request(key, isPut, new CompletableFuture<>());
        unsent.add(request);
        return request.reply();
    }

    private void run() {
        IdleStrategy idle = AeronSettings.idleStrategy();
        long keepAliveNs = System.nanoTime();
        while (!cluster.isClosed()) {
            int workCount = driver.invoke() + aeron.conductorAgentInvoker().invoke();
            for (int count = cluster.pollEgress(); count > 0; count = cluster.pollEgress()) {
                workCount += count;
            }
            while (!unsent.isEmpty() && offer(unsent.peek())) {
                sent.put(nextId++, unsent.poll());
                workCount++;
            }
            if (System.nanoTime() - keepAliveNs > 0 && cluster.sendKeepAlive()) {
                keepAliveNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            }
            idle.idle(workCount);
        }
        throw new IllegalStateException("Aeron Cluster has closed the session");
    }

    private boolean offer(Request request) {
        int keyLength = message.putStringWithoutLengthAscii(AeronSettings.KEY_OFFSET, request.key());
        int valueLength = request.isPut() ? Rows.VALUE.length : 0;
        message.putLong(0, nextId);
        message.putInt(AeronSettings.KEY_LENGTH_OFFSET, keyLength);
        message.putBytes(AeronSettings.KEY_OFFSET + keyLength, Rows.VALUE, 0, valueLength);
        return cluster.offer(message, 0, AeronSettings.KEY_OFFSET + keyLength + valueLength) > 0;
    }

    @Override
    public void onMessage(long sessionId, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        sent.remove(buffer.getLong(offset)).reply().complete(length - Long.BYTES);
    }

    /** Aeron Cluster does not repeat the requests that the former leader has lost. */
    @Override
    public void onNewLeader(long sessionId, long termId, int leaderId, String endpoints) {
        throw new IllegalStateException("Aeron Cluster has changed its leader during the run");
    }
}
