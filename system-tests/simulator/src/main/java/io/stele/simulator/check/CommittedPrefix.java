package io.stele.simulator.check;

import io.stele.consensus.log.Entry;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.IndexBuildRequestDecoder;
import io.stele.protocol.codec.IndexPurgeRequestDecoder;
import io.stele.protocol.codec.LeaseCheckpointRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.SessionExpireRequestDecoder;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.simulator.Violation;
import io.stele.storage.wal.EntryView;
import io.stele.storage.wal.Wal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The applied log. An applied entry must stay in the log, unchanged, across restarts. Every acknowledged write is an
 * applied entry, so this detects lost writes.
 */
public final class CommittedPrefix {
    /** An applied entry. */
    @SuppressWarnings("ArrayRecordComponent") // compared field by field
    public record Applied(long term, byte type, byte[] payload) {
        public boolean isRequest() {
            return type == Entry.COMMAND || type == PrincipalEntry.TYPE;
        }

        /** The payload without its principal. */
        public byte[] request() {
            return Arrays.copyOf(
                    payload, PrincipalEntry.requestLength(type, new UnsafeBuffer(payload), 0, payload.length));
        }

        /** Whether a member proposed it rather than a simulated client. */
        public boolean isInternal() {
            return switch (RequestFrame.templateId(new UnsafeBuffer(payload), 0)) {
                case LeaseExpireRequestDecoder.TEMPLATE_ID,
                        LeaseCheckpointRequestDecoder.TEMPLATE_ID,
                        AlarmRequestDecoder.TEMPLATE_ID,
                        FeatureLevelRequestDecoder.TEMPLATE_ID,
                        IndexBuildRequestDecoder.TEMPLATE_ID,
                        IndexPurgeRequestDecoder.TEMPLATE_ID,
                        SessionExpireRequestDecoder.TEMPLATE_ID,
                        TokenRequestDecoder.TEMPLATE_ID -> true;
                default -> false;
            };
        }
    }

    private final List<Applied> entries = new ArrayList<>();
    private final EntryView view = new EntryView();

    /** Last log index that was ever applied. */
    public long lastIndex() {
        return entries.size();
    }

    public Applied entry(long logIndex) {
        return entries.get((int) logIndex - 1);
    }

    /** Removes the entries that a corruption trial added. */
    public void forgetAfter(long logIndex) {
        entries.subList((int) logIndex, entries.size()).clear();
    }

    /** An entry is applied: for the first time, or again after a restart. Returns whether it is the first time. */
    public boolean onApplied(Wal wal, long logIndex) {
        if (!wal.read(logIndex, view)) {
            throw new Violation("committed prefix", "entry " + logIndex + " was applied but is not in the log");
        }
        byte[] payload = new byte[view.length()];
        view.buffer().getBytes(view.offset(), payload);
        Applied applied = new Applied(view.term(), view.type(), payload);
        if (logIndex <= lastIndex()) {
            compare(logIndex, applied);
            return false;
        }
        if (logIndex != lastIndex() + 1) {
            throw new Violation("committed prefix", "entry " + logIndex + " is applied after " + lastIndex());
        }
        entries.add(applied);
        return true;
    }

    /** Checks the log of a restarted node. */
    public void onRecovered(Wal wal, long appliedIndex) {
        if (wal.lastIndex() < lastIndex()) {
            throw new Violation(
                    "durability",
                    "the log ends at " + wal.lastIndex() + ", but entries up to " + lastIndex()
                            + " were applied before the restart");
        }
        if (appliedIndex > lastIndex()) {
            throw new Violation(
                    "atomicity",
                    "the state contains entry " + appliedIndex + ", the last one applied was " + lastIndex());
        }
        if (wal.firstIndex() > appliedIndex + 1) {
            throw new Violation(
                    "durability",
                    "the log begins at " + wal.firstIndex() + ", but the state ends with entry " + appliedIndex);
        }
        for (long logIndex = wal.firstIndex(); logIndex <= lastIndex(); logIndex++) {
            onApplied(wal, logIndex);
        }
    }

    private void compare(long logIndex, Applied again) {
        Applied before = entry(logIndex);
        if (before.term() != again.term()
                || before.type() != again.type()
                || !Arrays.equals(before.payload(), again.payload())) {
            throw new Violation(
                    "state machine safety",
                    "entry " + logIndex + " was applied with term " + before.term() + " and "
                            + before.payload().length + " bytes, and is now another one of term " + again.term()
                            + " and " + again.payload().length + " bytes");
        }
    }
}
