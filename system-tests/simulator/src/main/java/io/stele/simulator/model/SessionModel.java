package io.stele.simulator.model;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The deduplication state of exactly-once sessions. The model identifies a session by the log index that opened it, and
 * learns its ID from the reply.
 */
final class SessionModel {
    static final int SLOTS = 128;
    static final int SESSIONS_MAX_DEFAULT = 1024;
    private static final int NO_EVICTION_LEVEL = 6;
    private static final int SUMMARIES_LEVEL = 7;
    private static final int EVICTION_BATCH = 16;
    private static final int REPLY_LENGTH_MAX = 2048;

    /** A write's status before it is applied. */
    enum Verdict {
        NEW,
        REPEATED,
        OVERTAKEN,
        UNKNOWN
    }

    /**
     * A write's reply.
     *
     * @param oldestRead the oldest revision that the reply's pairs are from
     * @param succeeded whether a transaction's comparisons held; true for another write
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Result(byte[] answer, long oldestRead, boolean hasChangedKeys, boolean succeeded) {
        /** Whether a session stores the reply itself, so that it outlasts a compaction. */
        boolean isShort() {
            return answer.length <= REPLY_LENGTH_MAX;
        }
    }

    private record Done(long sequence, Result result) {}

    private static final class SessionState {
        final Map<Long, Done> slots = new HashMap<>();
        long usedIndex;

        /** Its ID, by which it expires. The reply that names it may be lost. */
        long id;
    }

    private final int sessionsMax;
    private final int capacity;
    private boolean evicts = true;
    private boolean summarizes;

    /** The live sessions, by the log index that opened them. */
    private final TreeMap<Long, SessionState> sessions = new TreeMap<>();

    /** The opening log index of each session ID, evicted sessions included. */
    private final Map<Long, Long> names = new HashMap<>();

    private long disownedTo;

    SessionModel(int sessionsMax, int capacity) {
        this.sessionsMax = sessionsMax;
        this.capacity = capacity;
    }

    void onFeatureLevel(int level) {
        evicts &= level < NO_EVICTION_LEVEL;
        summarizes |= level >= SUMMARIES_LEVEL;
    }

    /** Without authentication, the sessions may take seven eighths of the places. */
    boolean refusesNew() {
        return !evicts && 8L * sessions.size() >= 7L * capacity;
    }

    void expire(Op.ExpireSessions expiry) {
        sessions.values()
                .removeIf(session -> session.usedIndex <= expiry.usedIndexMax()
                        && Long.compareUnsigned(session.id, expiry.firstId()) >= 0
                        && Long.compareUnsigned(session.id, expiry.lastId()) <= 0);
    }

    private static long mixed(long value) {
        long mixed = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    boolean name(long logIndex, long sessionId) {
        Long before = names.putIfAbsent(sessionId, logIndex);
        boolean isOther = before != null && before != logIndex;
        boolean hasOther = before == null
                && names.values().stream().filter(index -> index == logIndex).count() > 1;
        return sessionId != 0 && !isOther && !hasOther;
    }

    void open(long logIndex, long nonce) {
        if (evicts && sessions.size() >= sessionsMax) {
            for (int i = 0; i < EVICTION_BATCH && !sessions.isEmpty(); i++) {
                sessions.remove(usedLongestAgo());
            }
        }
        SessionState session = new SessionState();
        session.usedIndex = logIndex;
        session.id = mixed(nonce ^ mixed(logIndex));
        sessions.put(logIndex, session);
    }

    private Long usedLongestAgo() {
        Long oldest = sessions.firstKey();
        for (Map.Entry<Long, SessionState> entry : sessions.entrySet()) {
            if (entry.getValue().usedIndex < sessions.get(oldest).usedIndex) {
                oldest = entry.getKey();
            }
        }
        return oldest;
    }

    private SessionState session(long sessionId) {
        Long logIndex = names.get(sessionId);
        return logIndex == null || logIndex <= disownedTo ? null : sessions.get(logIndex);
    }

    /** Sessions opened up to that entry become unusable, but keep their place until they are evicted. */
    void disownUpTo(long logIndex) {
        disownedTo = logIndex;
    }

    boolean exists(long sessionId) {
        return session(sessionId) != null;
    }

    void close(long sessionId) {
        sessions.remove(names.get(sessionId));
    }

    Verdict lookUp(SessionSequence numbers) {
        SessionState session = session(numbers.sessionId());
        if (numbers.sequence() <= 0) {
            return Verdict.OVERTAKEN;
        }
        if (session == null) {
            return Verdict.UNKNOWN;
        }
        Done last = session.slots.get(numbers.sequence() % SLOTS);
        if (last == null || last.sequence < numbers.sequence()) {
            return Verdict.NEW;
        }
        return last.sequence == numbers.sequence() ? Verdict.REPEATED : Verdict.OVERTAKEN;
    }

    void remember(SessionSequence numbers, Result result, long logIndex) {
        SessionState session = session(numbers.sessionId());
        Result kept = summarizes || result.isShort() ? result : null;
        session.slots.put(numbers.sequence() % SLOTS, new Done(numbers.sequence(), kept));
        session.usedIndex = logIndex;
    }

    /** The result of a repeated write; null if its reply was too long for the feature level at which it ran. */
    Result result(SessionSequence numbers) {
        return session(numbers.sessionId()).slots.get(numbers.sequence() % SLOTS).result;
    }
}
