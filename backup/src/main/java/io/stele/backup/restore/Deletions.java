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
    private long searchedIndex;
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
        searchedIndex = -1;
        History listed = history;
        while (listed != null) {
            Target searched = Fallback.run(listed, this::nextTarget, target -> {
                keyCount = 0;
                replay = new Replay(target, progress).listener(this);
                run.accept(replay);
                searchedIndex = target.index();
            });
            listed = searched == null ? null : searched.history();
        }
    }

    private Target nextTarget(History history) throws IOException {
        for (Span span : history.spans()) {
            boolean isOutside = span.first().timeMs() > toMs
                    || span.endTimeMs() < fromMs
                    || span.last().index() <= searchedIndex;
            long endIndex = isOutside ? -1 : Target.indexAt(history, span, toMs);
            if (endIndex > searchedIndex) {
                BackupFile snapshot = Target.newest(span, each -> each.timeMs() < fromMs);
                return new Target(history, snapshot, endIndex, Target.ANY);
            }
        }
        return null;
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
