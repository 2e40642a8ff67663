package io.stele.node.state;

/** Notified when the disk becomes so full that writes are refused, and when it has space again. */
@FunctionalInterface
public interface SpaceListener {
    /** Called on the space agent's thread. */
    void onChange(boolean outOfSpace, long freeBytes);
}
