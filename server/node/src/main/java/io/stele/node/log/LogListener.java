package io.stele.node.log;

import io.stele.consensus.Message;

/** Receives the output of the {@link ReplicatedLog}. No method may call back into Raft, except to read its status. */
public interface LogListener {
    /** The role, the term or the leader has changed. */
    void onRoleChanged();

    /** Durably replaces the state with the snapshot that Raft has accepted. */
    void installSnapshot();

    /** Another leader's entries have replaced those from this index on. */
    void onOverwritten(long logIndex);

    void send(Message message);

    /** All entries up to this index may be applied. */
    void onCommitted(long logIndex);

    void onReadIndex(long requestId, long readIndex);

    void onReadIndexFailed(long requestId);
}
