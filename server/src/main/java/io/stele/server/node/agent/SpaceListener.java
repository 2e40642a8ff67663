package io.stele.server.node.agent;

/** Is told when the disk has become so full that writes are refused, and when it has space again. */
@FunctionalInterface
public interface SpaceListener {
    /** Called on the space agent's thread. */
    void onChange(boolean outOfSpace, long freeBytes);
}
