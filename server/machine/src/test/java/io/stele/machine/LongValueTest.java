package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.machine.kv.ChangeListener;
import io.stele.machine.model.Request;
import io.stele.machine.record.RevisionView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that go from their log entry to an extent without being joined to their key first. */
final class LongValueTest implements ChangeListener {
    private final Map<String, String> heard = new LinkedHashMap<>();

    /** The last length is too long for an extent. */
    @ParameterizedTest
    @ValueSource(ints = {990, 1024, 10_000, 200_000, 1_100_000})
    void shouldStoreAndAnnounceAValueWhereverItLiesInItsEntry(int length) {
        try (MachineFixture member = new MachineFixture().withExtents()) {
            member.machine().listener(this);
            Map<String, String> values = new LinkedHashMap<>();
            for (String key : List.of("alone", "first", "signed")) {
                values.put(key, (key + length).repeat(length).substring(0, length));
            }
            values.put("second", "s".repeat(2000));

            member.apply(Request.put("alone", values.get("alone")));
            member.apply(new Request.Txn(
                    List.of(),
                    List.of(Request.put("first", values.get("first")), Request.put("second", values.get("second"))),
                    List.of(Request.get("first"))));
            member.admin(AuthRequests.of(Request.put("signed", values.get("signed"))));
            assertEquals(values, heard);

            heard.clear();
            member.apply(new Request.Put("alone", "", 0, false, true, false));
            assertEquals(Map.of("alone", values.get("alone")), heard);

            member.checkpointAndRestart();
            values.forEach((key, value) -> assertEquals(value, member.get(key).value(), key));
            member.check();
        }
    }

    @Override
    public boolean onChange(long main, int sub, RevisionView change) {
        heard.put(
                change.buffer().getStringWithoutLengthAscii(change.keyOffset(), change.keyLength()),
                change.valueBuffer().getStringWithoutLengthAscii(change.valueOffset(), change.valueLength()));
        return true;
    }

    @Override
    public void onRevision(long main) {
        // only the changes matter here
    }
}
