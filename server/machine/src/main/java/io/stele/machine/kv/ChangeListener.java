package io.stele.machine.kv;

import io.stele.machine.record.RevisionView;

/** Receives the changes of the key space in revision order. */
public interface ChangeListener {
    /** Ignores all changes. */
    ChangeListener NONE = new ChangeListener() {
        @Override
        public boolean onChange(long main, int sub, RevisionView change) {
            return true;
        }

        @Override
        public void onRevision(long main) {}
    };

    /**
     * Called for a put, or with a tombstone for a deletion. The view is valid only during the call, and its value may
     * lie in a buffer of its own. When history is being read, returning false stops before this change.
     */
    boolean onChange(long main, int sub, RevisionView change);

    /** Called after the last change of a revision. */
    void onRevision(long main);

    /** Called when the revision has jumped ahead to {@code main}, which has no change. */
    default void onJump(long main) {}
}
