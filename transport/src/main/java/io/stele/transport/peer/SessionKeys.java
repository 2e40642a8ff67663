package io.stele.transport.peer;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The result of one key exchange between two processes: a key for each direction, with its sequence numbers. Created on
 * the thread of the exchange, then used by the polling thread only, except for the offers, the confirmation and
 * {@link #datagrams}.
 */
final class SessionKeys {
    static final long REKEY_AGE_NS = TimeUnit.MINUTES.toNanos(5);

    /** Bounds how long a member with an expired or no longer trusted certificate stays connected. */
    static final long AGE_NS_MAX = TimeUnit.MINUTES.toNanos(30);

    static final long REKEY_BYTES = 16L << 30;

    /** Below the volume that TLS 1.3 allows for one AES-GCM key. */
    static final long BYTES_MAX = 256L << 30;

    private final KeyOffer own;
    private final KeyOffer peer;
    private final DatagramKeys datagrams;
    private final BooleanSupplier isRevoked;
    private final long createdNs;

    /** By stream kind: each stream is ordered, but one may overtake the other. */
    private final long[] receivedSequences = new long[StreamKind.values().length];

    private long sentSequence;
    private volatile boolean isConfirmed;

    /** @param isRevoked whether the peer's certificate has been revoked since the exchange */
    SessionKeys(KeyOffer own, KeyOffer peer, BooleanSupplier isRevoked, long nowNs) {
        this.isRevoked = isRevoked;
        this.own = own;
        this.peer = peer;
        createdNs = nowNs;
        datagrams = new DatagramKeys(own, peer);
    }

    KeyOffer own() {
        return own;
    }

    KeyOffer peer() {
        return peer;
    }

    DatagramKeys datagrams() {
        return datagrams;
    }

    /** Records that the peer has these keys too, so that they can be used for sending. */
    void confirm() {
        if (!isConfirmed) {
            isConfirmed = true;
        }
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    long ageNs(long nowNs) {
        return nowNs - createdNs;
    }

    boolean needsRekey(long nowNs, long rekeyAgeNs) {
        return ageNs(nowNs) >= rekeyAgeNs || datagrams.usedBytes() >= REKEY_BYTES;
    }

    boolean isExpired(long nowNs) {
        return ageNs(nowNs) >= AGE_NS_MAX || datagrams.usedBytes() >= BYTES_MAX || isRevoked.getAsBoolean();
    }

    long nextSequence() {
        return ++sentSequence;
    }

    /** Records the sequence number of an authenticated piece; false if the piece is a replay. */
    boolean advance(StreamKind streamKind, long sequence) {
        if (sequence <= receivedSequences[streamKind.code()]) {
            return false;
        }
        receivedSequences[streamKind.code()] = sequence;
        return true;
    }
}
