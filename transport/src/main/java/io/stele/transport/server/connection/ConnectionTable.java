package io.stele.transport.server.connection;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.collections.IntArrayList;

/**
 * Finds a connection by its ID, from any thread. It grows with the connections.
 *
 * <pre>
 *   connectionId:  | generation (39 bits) | in-process (1 bit) | slot (24 bits) |      never 0, never used twice
 * </pre>
 *
 * <p>Sockets and in-process connections are counted apart, so an admitted socket always finds a slot, however many
 * streams the gRPC clients have open.
 */
final class ConnectionTable {
    private static final int SLOT_BITS = 24;
    private static final int SLOT_MASK = (1 << SLOT_BITS) - 1;
    private static final long LOCAL_BIT = 1L << SLOT_BITS;
    private static final int FIRST_LENGTH = 64;

    static final int CAPACITY_MAX = (1 << (SLOT_BITS - 1)) - ClientLinkContext.PEER_CONNECTIONS_MAX;

    private final int socketCapacity;
    private final int localCapacity;
    private final IntArrayList freeSlots = new IntArrayList();
    private volatile AtomicReferenceArray<Recipient> slots = new AtomicReferenceArray<>(FIRST_LENGTH);
    private int socketCount;
    private int localCount;
    private long generation;

    ConnectionTable(int socketCapacity, int localCapacity) {
        this.socketCapacity = socketCapacity;
        this.localCapacity = localCapacity;
    }

    /** Registers the connection and returns its ID, or 0 if no slot of its kind is free. */
    synchronized long add(Recipient connection) {
        boolean isLocal = connection instanceof LocalConnection;
        if (isLocal ? localCount == localCapacity : socketCount == socketCapacity) {
            return 0;
        }
        int slot = freeSlots.isEmpty() ? count() : freeSlots.popInt();
        if (slot == slots.length()) {
            grow();
        }
        long id = ++generation << (SLOT_BITS + 1) | (isLocal ? LOCAL_BIT : 0) | slot;
        count(id, 1);
        connection.id(id);
        slots.set(slot, connection);
        return id;
    }

    private void grow() {
        AtomicReferenceArray<Recipient> larger = new AtomicReferenceArray<>(2 * slots.length());
        for (int slot = 0; slot < slots.length(); slot++) {
            larger.setPlain(slot, slots.get(slot));
        }
        slots = larger;
    }

    synchronized void remove(Recipient connection) {
        int slot = slot(connection.id());
        if (slots.get(slot) == connection) {
            slots.set(slot, null);
            freeSlots.addInt(slot);
            count(connection.id(), -1);
        }
    }

    private void count(long id, int change) {
        if (isLocal(id)) {
            localCount += change;
        } else {
            socketCount += change;
        }
    }

    synchronized int count() {
        return socketCount + localCount;
    }

    boolean isLocal(long id) {
        return (id & LOCAL_BIT) != 0;
    }

    Recipient find(long id) {
        AtomicReferenceArray<Recipient> current = slots;
        int slot = slot(id);
        Recipient connection = slot < current.length() ? current.get(slot) : null;
        return connection != null && connection.id() == id ? connection : null;
    }

    private static int slot(long id) {
        return (int) id & SLOT_MASK;
    }
}
