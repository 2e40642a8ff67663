package io.stele.simulator.cluster.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Violation;
import io.stele.simulator.model.ReferenceModel;
import io.stele.simulator.workload.ExactlyOnceWrite;
import io.stele.simulator.workload.ExactlyOnceWrite.Kind;
import io.stele.simulator.workload.RequestWriter;
import org.junit.jupiter.api.Test;

/** Tests the exactly-once check and the model's sessions separately, so that they cannot share a mistake unnoticed. */
class SingleWriterKeyTest {
    private static final long SESSION = 7;

    private final ReferenceModel model = new ReferenceModel();
    private final SingleWriterKey key = new SingleWriterKey("~once/test");
    private long entry;
    private long sequence;

    private byte[] apply(byte[] request) {
        model.beginEntry(++entry, 1);
        return model.apply(request);
    }

    private void openSession() {
        apply(new RequestWriter().openSession(2).take(1));
        assertTrue(model.nameSession(entry, SESSION));
    }

    private void begin() {
        openSession();
        write(Kind.SET, new byte[] {1});
        key.onRead(model.read(new RequestWriter().get(key.key()).take(1)));
        assertTrue(key.isKnown());
    }

    private ExactlyOnceWrite write(Kind kind, byte[] value) {
        ExactlyOnceWrite write = key.write(kind, value);
        key.onDone(write, apply(write.request(SESSION, ++sequence).take(1)));
        return write;
    }

    @Test
    void shouldAcceptARetryThatIsAppliedOnce() {
        begin();
        for (Kind kind : new Kind[] {Kind.PUT, Kind.ADVANCE, Kind.REMOVE, Kind.PUT}) {
            ExactlyOnceWrite write = write(kind, kind == Kind.REMOVE ? null : new byte[] {2});
            apply(write.request(SESSION, sequence).take(2));
        }
        write(Kind.PUT, new byte[] {3});
    }

    @Test
    void shouldFindAPutThatWasAppliedTwice() {
        begin();
        ExactlyOnceWrite write = write(Kind.PUT, new byte[] {2});
        apply(write.request(0, 0).take(2));
        Violation violation = assertThrows(Violation.class, () -> write(Kind.PUT, new byte[] {3}));
        assertEquals("exactly once", violation.check());
    }

    @Test
    void shouldFindAPutThatWasAcknowledgedButNotApplied() {
        begin();
        ExactlyOnceWrite write = key.write(Kind.PUT, new byte[] {2});
        key.onDoneUnseen(write);
        assertThrows(Violation.class, () -> write(Kind.ADVANCE, new byte[] {3}));
    }

    @Test
    void shouldTreatAnAbandonedWriteAsUnknown() {
        begin();
        key.onGivenUp();
        assertTrue(key.isUnknown());
        write(Kind.SET, new byte[] {5});
        assertFalse(key.isKnown());
        key.onRead(model.read(new RequestWriter().get(key.key()).take(1)));
        write(Kind.REMOVE, null);
    }

    @Test
    void shouldRememberSessionsByTheirIds() {
        openSession();
        apply(new RequestWriter().openSession(2).take(2));
        assertFalse(model.nameSession(entry, SESSION), "the id of another session");
        assertTrue(model.nameSession(entry, SESSION + 1));
        assertFalse(model.nameSession(entry, SESSION + 2), "a second id");
    }
}
