package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.GetAllResult;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.TxnResult;
import io.stele.protocol.codec.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Gets of many keys on a real cluster, whose limit on a transaction is below the default. */
@Tag("slow")
final class ManyKeysTest {
    private static EmbeddedStele stele;

    private final SteleClient client = stele.connect();

    @BeforeAll
    static void start() {
        stele = EmbeddedStele.start(3, "--max-txn-ops=50");
    }

    @AfterAll
    static void stop() {
        stele.close();
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldReadAllKeysAtOneRevisionBesideWritesAndCompactions() {
        KvClient kv = client.namespace(Bytes.of("many/")).kv();
        List<Bytes> keys =
                IntStream.range(0, 300).mapToObj(i -> Bytes.of("k" + i)).toList();
        List<Bytes> ends = List.of(keys.get(0), keys.get(299));
        ends.forEach(key -> kv.put(key, Bytes.EMPTY).join());
        for (int i = 0; i < 40; i++) {
            Bytes value = Bytes.of("v" + i);
            var read = kv.getAll(keys);
            TxnResult written = kv.commit(new Op.Txn(
                            List.of(),
                            ends.stream().map(key -> Op.put(key, value)).toList(),
                            List.of()))
                    .join();
            kv.compact(written.header().revision(), false).join();

            Map<Bytes, KeyValue> pairs = read.join().pairs();
            assertEquals(ends, List.copyOf(pairs.keySet()));
            assertEquals(pairs.get(ends.get(0)).value(), pairs.get(ends.get(1)).value());
        }
        assertEquals(
                ErrorCode.OUT_OF_RANGE,
                assertThrows(
                                SteleException.class,
                                () -> client.blocking().getAll(keys, GetOptions.DEFAULT.withRevision(1)))
                        .code());
    }

    @Test
    void shouldDecodeValuesAndLeaveOutAbsentKeys() {
        long revision = client.blocking().put("one", "1").header().revision();

        assertEquals(
                Map.of("one", 1L),
                client.kv().typed(Codec.LONG).getAll("none", "one", "one").join());
        assertEquals(revision, client.blocking().getAll().revision());
        assertThrows(
                IllegalArgumentException.class, () -> client.kv().getAll(List.of(), GetOptions.DEFAULT.withPrefix()));
    }

    /** The client confirms the later reads itself, once it has connected to the other members. */
    @Test
    @Timeout(60)
    void shouldReadLongValuesOfSeveralFrames() {
        String value = "v".repeat(200_000);
        client.blocking().put("a", value);
        client.blocking().put("b", value);
        for (int i = 0; i < 200; i++) {
            GetAllResult all = client.blocking().getAll("a", "b");
            assertEquals(value, all.pairs().get(Bytes.of("b")).value().utf8());
            assertEquals(Optional.of(value), client.blocking().value("a"));
        }
    }
}
