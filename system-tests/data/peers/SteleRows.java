package peers;

import io.stele.client.BufferClient;
import io.stele.client.BufferReply;
import io.stele.client.BufferRequest;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/** Stele's client with its defaults: the futures, or the buffer API. */
final class SteleRows {
    private SteleRows() {}

    public static void main(String[] args) throws Exception {
        ClientContext context = new ClientContext().endpoints(args[0]);
        if (!System.getProperty("name").equals("stele-plain")) {
            context.tls(
                    ClientTls.DEFAULT.withTrustedCa(Path.of("ca.pem")).withCertificate(Path.of("crt"), Path.of("key")));
        }
        SteleClient client = SteleClient.connect(context);
        Bytes value = Bytes.of(Rows.VALUE);
        GetOptions stale = GetOptions.DEFAULT.withSerializable();
        Rows.Call put = i -> client.kv().put(Bytes.of(Rows.KEYS[i]), value);
        Rows.load(put);
        if (System.getProperty("name").equals("stele-buffer")) {
            BufferClient buffers = client.newBufferClient();
            Rows.measure((inFlight, putPercent, isStale) ->
                    polled(buffers, inFlight, putPercent, isStale ? stale : GetOptions.DEFAULT));
        } else {
            Rows.measure(put, gets(client, GetOptions.DEFAULT), gets(client, stale));
        }
    }

    private static Rows.Call gets(SteleClient client, GetOptions options) {
        return i -> client.kv()
                .get(Bytes.of(Rows.KEYS[i]), options)
                .thenAccept(result -> Rows.requireWhole(result.first().value().length()));
    }

    /** A request's token is the time at which it was sent. Its lowest bit is set for a get. */
    private static Rows.Loop polled(BufferClient buffers, int inFlight, int putPercent, GetOptions options) {
        DirectBuffer value = BufferClient.wrap(Rows.VALUE);
        DirectBuffer[] keys = Arrays.stream(Rows.KEYS)
                .map(key -> BufferClient.wrap(Bytes.of(key).toArray()))
                .toArray(DirectBuffer[]::new);
        return (endNs, latencies) -> {
            BufferClient.Handler handler = new BufferClient.Handler() {
                @Override
                public void onReply(long sentNs, BufferReply reply) {
                    if ((sentNs & 1) == 1) {
                        Rows.requireWhole(reply.nextPair().valueLength());
                    }
                    latencies.recordValue(System.nanoTime() - sentNs);
                }

                @Override
                public void onFailure(long sentNs, SteleException failure) {
                    throw failure;
                }
            };
            for (long nowNs = System.nanoTime();
                    nowNs < endNs || buffers.pendingCount() > 0;
                    nowNs = System.nanoTime()) {
                BufferRequest request = nowNs < endNs && buffers.pendingCount() < inFlight ? buffers.tryClaim() : null;
                DirectBuffer key = keys[Rows.randomKey()];
                if (request == null) {
                    buffers.await(1, TimeUnit.SECONDS);
                    buffers.poll(handler, inFlight);
                } else if (Rows.isPut(putPercent)) {
                    request.put(key, 0, key.capacity(), value, 0, value.capacity())
                            .send(nowNs & ~1L);
                } else {
                    request.get(key, 0, key.capacity(), options).send(nowNs | 1);
                }
            }
        };
    }
}
