package io.stele.node.watch;

import java.util.ArrayList;

/** The sessions whose connections were full. Their groups read nothing until a poll finds capacity. */
final class StalledSessions {
    /** Sessions polled in one cycle; the next cycle continues with the next ones. */
    private static final int POLLS_MAX = 256;

    private final ArrayList<WatchSession> sessions = new ArrayList<>();
    private final long seed;

    /** The sessions below this slot are still to be polled in the current round. */
    private int next;

    private long attempt = 1;

    StalledSessions(long seed) {
        this.seed = seed;
    }

    /** The groups that wait for the session, which is stalled from now on. */
    GroupSet groupsOf(WatchSession session) {
        if (session.stalled == null) {
            session.stalled = new GroupSet(seed);
            session.stalledSlot = sessions.size();
            sessions.add(session);
        }
        return session.stalled;
    }

    void remove(WatchSession session) {
        if (session.stalled != null) {
            session.stalled = null;
            WatchSession last = sessions.remove(sessions.size() - 1);
            if (last != session) {
                sessions.set(session.stalledSlot, last);
                last.stalledSlot = session.stalledSlot;
            }
        }
    }

    /** Moves the groups of sessions that have capacity again to {@code reading}. */
    void poll(Dispatcher dispatcher, GroupSet reading) {
        next = next == 0 ? sessions.size() : Math.min(next, sessions.size());
        // Downwards, so that a removal moves only a session that is polled or new.
        for (int i = 0; i < POLLS_MAX && next > 0; i++) {
            WatchSession session = sessions.get(--next);
            boolean mayGoOn = session.releasedInAttempt != attempt && dispatcher.canServe(session);
            if (mayGoOn || session.stalled.count() == 0) {
                session.releasedInAttempt = attempt;
                release(session, reading);
            }
        }
    }

    /**
     * Gives each session another attempt. The link can refuse a connection that has capacity, and to repeat that at
     * once would keep the node busy.
     */
    void allowAttempt() {
        attempt++;
    }

    /** Whether the last poll has ended a round through all sessions. */
    boolean isRoundOver() {
        return next == 0;
    }

    private void release(WatchSession session, GroupSet reading) {
        while (session.stalled.count() > 0) {
            WatcherGroup group = session.stalled.atOrAfter(Position.FIRST);
            session.stalled.remove(group);
            reading.add(group);
        }
        remove(session);
    }
}
