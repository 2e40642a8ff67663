package throughput;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;

/** Uses only the API of the first release, with default settings. */
final class SteleLoad {
    private SteleLoad() {}

    public static void main(String[] args) throws Exception {
        Bytes value = Bytes.of(Load.VALUE);
        try (SteleClient client = SteleClient.connect(args[0])) {
            Load.serve(
                    i -> client.kv().put(Bytes.of("key" + i), value),
                    i -> client.kv().get("key" + i));
        }
    }
}
