package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.KEY_ID_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;

/** The driver thread's state for one peer. */
final class DatagramPeer {
    private final long memberId;
    private final PeerKeys keys;
    private final DatagramCounts counts;
    private final AtomicLong silentTicks = new AtomicLong();
    private int datagramLength = Integer.MAX_VALUE;

    DatagramPeer(long memberId, PeerKeys keys, DatagramCounts counts) {
        this.memberId = memberId;
        this.keys = keys;
        this.counts = counts;
    }

    long memberId() {
        return memberId;
    }

    PeerKeys keys() {
        return keys;
    }

    DatagramCounts counts() {
        return counts;
    }

    /** The keys under which a reply with its trailer is this peer's, authentic and no replay; else null. */
    SessionKeys verify(DirectBuffer buffer, int at, int length) {
        int keyId = buffer.getInt(at + length + KEY_ID_OFFSET, LITTLE_ENDIAN);
        for (SessionKeys session : keys.valid()) {
            if ((int) session.peer().keyId() == keyId && session.datagrams().verify(buffer, at, length)) {
                session.confirm();
                return session;
            }
        }
        return null;
    }

    /** Like {@link #verify}, for an encrypted datagram. */
    SessionKeys decrypt(DirectBuffer buffer, int at, int length, byte[] plaintext) {
        int keyId = buffer.getInt(at + KEY_ID_OFFSET, LITTLE_ENDIAN);
        for (SessionKeys session : keys.valid()) {
            if ((int) session.peer().keyId() == keyId && session.datagrams().decrypt(buffer, at, length, plaintext)) {
                session.confirm();
                return session;
            }
        }
        return null;
    }

    /** Data or a heartbeat has arrived on one of the peer's streams. */
    void onHeard() {
        silentTicks.lazySet(0);
    }

    /**
     * Called by the polling thread. Silence is counted in ticks, so that a pause of this process is not blamed on the
     * peer.
     */
    void onTick() {
        silentTicks.incrementAndGet();
    }

    /** Any thread. */
    long silentTicks() {
        return silentTicks.get();
    }

    void onSetup(int mtu) {
        datagramLength = mtu;
    }

    /** The number of the peer's datagrams that carry this many adjacent bytes of a stream. */
    int datagramCount(int length) {
        return 1 + (length - 1) / datagramLength;
    }
}
