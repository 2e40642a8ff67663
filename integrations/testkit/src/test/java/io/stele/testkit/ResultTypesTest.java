package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.Compare.Relation;
import io.stele.client.GetOptions;
import io.stele.client.GetOptions.SortBy;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Status;
import io.stele.client.TxnResult;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.Stm;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An ordinary program, without a cast and without the protocol's types. */
@ExtendWith(SteleExtension.class)
final class ResultTypesTest {
    @Test
    void shouldCompareAndSwap(SteleClient client) {
        Bytes key = Bytes.of("seat/b");
        TxnResult created = client.kv()
                .txn()
                .when(Compare.absent(key))
                .then(Op.put("seat/b", "1"), Op.get(key))
                .commit()
                .join();
        assertEquals(Optional.empty(), created.put(0).findPrevious());
        KeyValue seen = created.get(1).findFirst().orElseThrow();
        var swap = client.kv()
                .txn()
                .when(Compare.exists(key), Compare.unchanged(seen), Compare.version(key, Relation.LESS, 9))
                .then(Op.put("seat/b", "2"), Op.put("seat/a", "3"))
                .otherwise(Op.delete("none"), Op.get("none"));
        assertTrue(swap.commit().join().succeeded());

        TxnResult late = swap.commit().join();
        assertEquals(0, late.delete(0).deleted());
        assertEquals(List.of(late.get(1)), late.resultsOf(GetResult.class));
        assertEquals(
                "operation 0 of the branch \"otherwise\" has a DeleteResult, not a PutResult",
                assertThrows(IllegalArgumentException.class, () -> late.put(0)).getMessage());
        GetOptions all = GetOptions.DEFAULT.withPrefix();
        for (GetOptions order : List.of(all.withAscending(SortBy.VALUE), all.withDescending(SortBy.VERSION))) {
            assertEquals(
                    Optional.of(key),
                    client.blocking().get(Bytes.of("seat/"), order).findFirst().map(KeyValue::key));
        }
    }

    @Test
    void shouldReportAbsentValuesAndFailures(SteleClient client) {
        assertEquals(Optional.empty(), Stm.run(client, stm -> stm.find(Bytes.of("none"))));
        assertEquals(Optional.empty(), new Election(client, "none").findLeader().join());
        assertEquals(
                Status.NOT_FOUND,
                assertThrows(SteleException.class, () -> client.blocking().revoke(7))
                        .status());
        for (Status status : Status.values()) {
            assertEquals(status, SteleException.of(status, Outcome.UNKNOWN, "").status());
        }
    }
}
