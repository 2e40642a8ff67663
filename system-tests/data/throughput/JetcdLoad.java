package throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;

/** The same load through jetcd, with default settings. */
final class JetcdLoad {
    private JetcdLoad() {}

    public static void main(String[] args) throws Exception {
        ByteSequence value = ByteSequence.from(Load.VALUE, UTF_8);
        try (Client client = Client.builder().endpoints(args[0]).build()) {
            KV kv = client.getKVClient();
            Load.serve(
                    i -> kv.put(ByteSequence.from("key" + i, UTF_8), value),
                    i -> kv.get(ByteSequence.from("key" + i, UTF_8)));
        }
    }
}
