package io.stele.node.sim;

/** The threads of a member, each of which runs the agent of that name. A round steps them in this order. */
public enum SimThread {
    NODE,
    SYNC,
    SPACE,
    WRITER,
    BACKUP,
    CHECKPOINT
}
