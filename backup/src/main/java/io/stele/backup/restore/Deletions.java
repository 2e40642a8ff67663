package io.stele.backup.restore;

import io.stele.backup.BackupFile;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.record.RevisionView;
import java.io.IOException;
import java.util.function.Consumer;

/** Finds the revisions that deleted keys under a prefix, by replaying the part of a history between two times. */
public final class Deletions implements ChangeListener {
    /** {@code firstKey}: the first key under the prefix that the revision deleted. */
    @SuppressWarnings("ArrayRecordComponent") // only printed
    public record Deletion(long revision, long timeMs, long keyCount, byte[] firstKey) {}

    private final byte[] prefix;
    private final long fromMs;
    private final long toMs;
    private final Consumer<Deletion> found;
    private Replay replay;
    private long seenRevision;
    private long keyCount;
    private byte[] firstKey;

    public Deletions(byte[] prefix, long fromMs, long toMs, Consumer<Deletion> found) {
        this.prefix = prefix.clone();
        this.fromMs = fromMs;
        this.toMs = toMs;
        this.found = found;
    }

    /** {@code run} loads a replay into an empty store, which it then discards. */
    public void search(History history, Progress progress, Consumer<Replay> run) throws IOException {
        long searchedIndex = -1;
        for (Span span : history.spans()) {
            long endIndex = span.first().timeMs() > toMs || span.endTimeMs() < fromMs ? -1 : Target.indexAt(span, toMs);
            if (endIndex > searchedIndex) {
                long doneIndex = searchedIndex;
                BackupFile snapshot = Target.newest(span, each -> each.timeMs() < fromMs || each.index() <= doneIndex);
                replay = new Replay(new Target(span, snapshot, endIndex, Target.ANY), progress).listener(this);
                run.accept(replay);
                searchedIndex = endIndex;
            }
        }
    }

    @Override
    public boolean onChange(long main, int sub, RevisionView change) {
        if (change.isTombstone() && hasPrefix(change) && keyCount++ == 0) {
            firstKey = new byte[change.keyLength()];
            change.buffer().getBytes(change.keyOffset(), firstKey);
        }
        return true;
    }

    @Override
    public void onRevision(long main) {
        if (keyCount > 0 && main > seenRevision && replay.timeMs() >= fromMs) {
            seenRevision = main;
            found.accept(new Deletion(main, replay.timeMs(), keyCount, firstKey));
        }
        keyCount = 0;
    }

    private boolean hasPrefix(RevisionView change) {
        if (change.keyLength() < prefix.length) {
            return false;
        }
        for (int i = 0; i < prefix.length; i++) {
            if (change.buffer().getByte(change.keyOffset() + i) != prefix[i]) {
                return false;
            }
        }
        return true;
    }
}
