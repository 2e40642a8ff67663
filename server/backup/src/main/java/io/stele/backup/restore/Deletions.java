package io.stele.backup.restore;

import io.stele.backup.BackupFile;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.record.RevisionView;
import java.io.IOException;
import java.util.function.Consumer;

/** Finds the revisions that deleted keys under a prefix, by replaying the part of a timeline between two times. */
public final class Deletions {
    /** {@code firstKey}: the first key under the prefix that the revision deleted. */
    @SuppressWarnings("ArrayRecordComponent") // only printed
    public record Deletion(long revision, long timeMs, long keyCount, byte[] firstKey) {}

    private final byte[] prefix;
    private final long fromMs;
    private final long toMs;
    private final Consumer<Deletion> found;

    /** A replay that falls back to an older snapshot repeats revisions; each is reported once. */
    private long seenRevision;

    public Deletions(byte[] prefix, long fromMs, long toMs, Consumer<Deletion> found) {
        this.prefix = prefix.clone();
        this.fromMs = fromMs;
        this.toMs = toMs;
        this.found = found;
    }

    /** {@code run} loads a replay into an empty store, which it then discards. */
    public void search(BackupTimeline timeline, Progress progress, Consumer<Replay> run) throws IOException {
        Target searched = searchAfter(-1, timeline, progress, run);
        while (searched != null) {
            searched = searchAfter(searched.index(), searched.timeline(), progress, run);
        }
    }

    /** Searches the next span that reaches beyond this log index. Returns where it ended, or null if there is none. */
    private Target searchAfter(long searchedIndex, BackupTimeline timeline, Progress progress, Consumer<Replay> run)
            throws IOException {
        return Fallback.run(timeline, listed -> nextTarget(listed, searchedIndex), target -> {
            Replay replay = new Replay(target, progress);
            run.accept(replay.listener(new Tally(replay)));
        });
    }

    private Target nextTarget(BackupTimeline timeline, long searchedIndex) throws IOException {
        for (Span span : timeline.spans()) {
            boolean isOutside = span.first().timeMs() > toMs
                    || span.endTimeMs() < fromMs
                    || span.last().index() <= searchedIndex;
            long endIndex = isOutside ? -1 : Target.indexAt(timeline, span, toMs);
            if (endIndex > searchedIndex) {
                BackupFile snapshot = Target.newest(span, each -> each.timeMs() < fromMs);
                return new Target(timeline, snapshot, endIndex, Target.ANY);
            }
        }
        return null;
    }

    /** Counts the deletions of each revision of one replay. */
    private final class Tally implements ChangeListener {
        private final Replay replay;
        private long keyCount;
        private byte[] firstKey;

        Tally(Replay replay) {
            this.replay = replay;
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
