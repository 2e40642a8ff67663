package io.stele.transport.client;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.collections.IntArrayList;

/**
 * Finds a connection by its ID, from any thread.
 *
 * <pre>
 *   connectionId:  | generation (44 bits) | slot (20 bits) |      never 0, never used twice
 * </pre>
 *
 * <p>Sockets use the lower slots and in-process connections the upper ones, so an admitted socket always finds a slot,
 * however many streams the gRPC clients have open.
 */
final class ConnectionTable {
    private static final int SLOT_BITS = 20;
    private static final int SLOT_MASK = (1 << SLOT_BITS) - 1;
    static final int CAPACITY_MAX = (1 << (SLOT_BITS - 1)) - ClientLinkContext.PEER_CONNECTIONS_MAX;

    /** One in this many in-process slots is reserved for short-lived connections. */
    private static final int RESERVE_SHARE = 10;

    private final AtomicReferenceArray<Recipient> slots;
    private final int socketCapacity;
    private final int localCapacity;
    private final IntArrayList freeForSockets = new IntArrayList();
    private final IntArrayList freeForLocals = new IntArrayList();
    private long generation;

    ConnectionTable(int socketCapacity, int localCapacity) {
        this.socketCapacity = socketCapacity;
        this.localCapacity = localCapacity;
        slots = new AtomicReferenceArray<>(socketCapacity + localCapacity);
        for (int slot = slots.length() - 1; slot >= 0; slot--) {
            (slot < socketCapacity ? freeForSockets : freeForLocals).addInt(slot);
        }
    }

    /** Registers the connection and returns its ID, or 0 if no slot of its kind is free. */
    synchronized long add(Recipient connection) {
        IntArrayList freeSlots = connection instanceof LocalConnection ? freeForLocals : freeForSockets;
        if (freeSlots.isEmpty()) {
            return 0;
        }
        int slot = freeSlots.popInt();
        long id = ++generation << SLOT_BITS | slot;
        connection.id(id);
        slots.set(slot, connection);
        return id;
    }

    /** See {@link LocalLink#hasCapacityForLongLived}. */
    synchronized boolean hasCapacityForLongLived() {
        return freeForLocals.size() > (localCapacity + RESERVE_SHARE - 1) / RESERVE_SHARE;
    }

    synchronized void remove(Recipient connection) {
        int slot = slot(connection.id());
        if (slots.get(slot) == connection) {
            slots.set(slot, null);
            (slot < socketCapacity ? freeForSockets : freeForLocals).addInt(slot);
        }
    }

    synchronized int count() {
        return slots.length() - freeForSockets.size() - freeForLocals.size();
    }

    boolean isLocal(long id) {
        return slot(id) >= socketCapacity;
    }

    Recipient find(long id) {
        int slot = slot(id);
        if (slot >= slots.length()) {
            return null;
        }
        Recipient connection = slots.get(slot);
        return connection != null && connection.id() == id ? connection : null;
    }

    private static int slot(long id) {
        return (int) id & SLOT_MASK;
    }
}
