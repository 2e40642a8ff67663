package io.stele.simulator.cluster.check;

import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.simulator.Violation;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Change;
import io.stele.simulator.message.Messages;
import io.stele.simulator.workload.ExactlyOnceWrite;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Tracks a key with a single writer from the replies alone. Each write returns the previous state, so the next write
 * reveals one that was applied twice, or acknowledged and not applied.
 *
 * <p>An abandoned write has an unknown outcome. The client then writes another value with the slot's next sequence
 * number, which prevents the abandoned write from being applied later. That makes the value known again, and a read
 * gives the version.
 */
public final class SingleWriterKey {
    private enum Knowledge {
        NOTHING,
        VALUE,
        ALL
    }

    private final byte[] key;
    private Knowledge knowledge = Knowledge.NOTHING;
    private byte[] value;
    private long version;

    public SingleWriterKey(String name) {
        key = name.getBytes(StandardCharsets.US_ASCII);
    }

    public byte[] key() {
        return key;
    }

    /** Whether only an unconditional write can come next. */
    public boolean isUnknown() {
        return knowledge == Knowledge.NOTHING;
    }

    /** Whether the value and the version are known. */
    public boolean isKnown() {
        return knowledge == Knowledge.ALL;
    }

    public ExactlyOnceWrite write(ExactlyOnceWrite.Kind kind, byte[] newValue) {
        return new ExactlyOnceWrite(kind, key, newValue, version);
    }

    /** A write was abandoned. It can still be applied until the next one is. */
    public void onGivenUp() {
        knowledge = Knowledge.NOTHING;
    }

    /** A write succeeded with this reply. */
    public void onDone(ExactlyOnceWrite write, byte[] answer) {
        switch (write.kind()) {
            case SET -> {}
            case PUT -> expect(write, pair(answer), value, version);
            case ADVANCE -> {
                if (!CanonicalReply.isTxnThatSucceeded(answer)) {
                    throw violation(write, "found " + text(pair(answer)));
                }
            }
            case REMOVE -> {
                expect(write, pair(answer), value, version);
                long deleted = decode(answer, new DeleteRangeReplyDecoder()::wrapAndApplyHeader)
                        .deleted();
                if (deleted != (value == null ? 0 : 1)) {
                    throw violation(write, "removed " + deleted + " keys");
                }
            }
        }
        onDoneUnseen(write);
    }

    /** A write was applied, but its reply is no longer stored. */
    public void onDoneUnseen(ExactlyOnceWrite write) {
        value = write.value();
        version = value == null ? 0 : version + 1;
        if (write.kind() == ExactlyOnceWrite.Kind.SET) {
            knowledge = Knowledge.VALUE;
        }
    }

    /** The key was read while no write was in progress. */
    public void onRead(byte[] answer) {
        Change found = pair(answer);
        if (knowledge == Knowledge.ALL) {
            expect(null, found, value, version);
        } else {
            expect(null, found, value, found == null ? 0 : found.version());
            version = found == null ? 0 : found.version();
            knowledge = Knowledge.ALL;
        }
    }

    private void expect(ExactlyOnceWrite write, Change found, byte[] expectedValue, long expectedVersion) {
        boolean isRight = found == null
                ? expectedValue == null
                : Arrays.equals(found.value(), expectedValue) && found.version() == expectedVersion;
        if (!isRight) {
            throw violation(write, "found " + text(found));
        }
    }

    private Violation violation(ExactlyOnceWrite write, String what) {
        Change known = value == null ? null : new Change(0, key, 0, version, 0, value, null);
        return new Violation(
                "exactly once", (write == null ? "a look" : write) + " " + what + " where " + text(known) + " must be");
    }

    private static String text(Change pair) {
        return pair == null
                ? "nothing"
                : "version " + pair.version() + " with " + pair.value().length + " B (hash "
                        + Arrays.hashCode(pair.value()) + ")";
    }

    private static Change pair(byte[] answer) {
        return Messages.pairs(answer).stream().findFirst().orElse(null);
    }
}
