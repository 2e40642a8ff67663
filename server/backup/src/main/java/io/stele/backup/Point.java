package io.stele.backup;

/**
 * The state after one log entry.
 *
 * @param revision 0, like the digest, where a log begins at a state that the member no longer knew
 * @param digest the low half of the state's digest
 * @param timeMs a wall-clock time by which the entry had been applied
 * @param entryChecksum of the entry's payload; 0 if the member no longer had the entry
 */
public record Point(long index, long term, long revision, long digest, long timeMs, int entryChecksum) {
    /** Whether the revision and the digest are known. */
    public boolean hasState() {
        return revision != 0;
    }

    /** The same state at another time. */
    public Point at(long otherTimeMs) {
        return new Point(index, term, revision, digest, otherTimeMs, entryChecksum);
    }
}
