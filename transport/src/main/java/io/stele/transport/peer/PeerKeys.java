package io.stele.transport.peer;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The keys shared with one member, and whether its traffic must be encrypted. Used by the polling thread only, except
 * where a method says so.
 *
 * <p>Encryption is required
 *
 * <ul>
 *   <li>if the peer's URL is https, and this member has a peer certificate or an https URL;
 *   <li>if this member's URL is https, and the peer has exchanged keys with this process.
 * </ul>
 *
 * <p>Without keys nothing is then sent or accepted: a failed exchange never leads to plaintext. A pair that is
 * exchanging plaintext when the requirement begins has {@link #SWITCH_NS} to switch, so that the frames in
 * flight still arrive.
 *
 * <p>Datagrams are encrypted, and the frames in them are not. Aeron's buffers outlive any keys, so a stream is
 * encrypted or plaintext for its whole life, and a pair switches by opening new streams.
 *
 * <p>Several sets of keys are valid at once: during a rekey, when both sides dial, and when two processes claim to be
 * the member.
 */
final class PeerKeys {
    static final long SWITCH_NS = TimeUnit.SECONDS.toNanos(5);
    static final int SESSIONS_MAX = 8;

    /** For this long after an exchange, plaintext may still be in flight, and no other exchange begins. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Until a peer has accepted this process, it also uses the keys of the previous one, which takes seconds on an
     * overloaded host. For this long after an exchange, unknown keys therefore prompt no new one.
     */
    static final long UNKNOWN_KEY_GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    private final boolean hasCertificate;
    private final LongSupplier acceptedBootId;
    private final ManyToOneConcurrentArrayQueue<SessionKeys> added = new ManyToOneConcurrentArrayQueue<>(SESSIONS_MAX);

    /** Newest first. */
    private final List<SessionKeys> sessions = new ArrayList<>();

    /** By stream kind, whether the last accepted piece was plaintext. */
    private final boolean[] isStreamPlaintext = new boolean[StreamKind.values().length];

    private long rekeyAgeNs = SessionKeys.REKEY_AGE_NS;
    private boolean isOwnUrlSecure;
    private boolean isPeerUrlSecure;
    private boolean hasExchanged;
    private boolean isRequired;
    private boolean isSwitching;
    private long switchDeadlineNs;
    private boolean isOutOfSync;
    private boolean isUnanswered;

    /** The installed keys and those that wait to be installed, newest first. */
    private volatile SessionKeys[] valid = {};

    private volatile boolean allowsPlaintext;

    /** @param acceptedBootId the boot ID of the process that is accepted as the member; 0 if there is none yet */
    PeerKeys(boolean hasCertificate, LongSupplier acceptedBootId) {
        this.hasCertificate = hasCertificate;
        this.acceptedBootId = acceptedBootId;
    }

    /** The simulator replaces keys sooner. */
    void rekeyAgeNs(long value) {
        rekeyAgeNs = value;
    }

    void onUrls(boolean isOwnSecure, boolean isPeerSecure, long nowNs) {
        isOwnUrlSecure = isOwnSecure;
        isPeerUrlSecure = isPeerSecure;
        update(nowNs);
    }

    /** Hands over the result of an exchange, from any thread. Returns false if too many are waiting. */
    synchronized boolean add(SessionKeys keys) {
        if (!added.offer(keys)) {
            return false;
        }
        valid = Stream.concat(Stream.of(keys), Stream.of(valid)).toArray(SessionKeys[]::new);
        return true;
    }

    private synchronized void drop(int index) {
        valid = ArrayUtil.remove(valid, sessions.remove(index));
    }

    /** Any thread. All keys that are accepted, newest first. */
    SessionKeys[] valid() {
        return valid;
    }

    /** Any thread. The newest confirmed keys of a process, or with 0 of any; null if there are none. */
    SessionKeys newestOf(long bootId) {
        for (SessionKeys keys : valid) {
            if (keys.isConfirmed() && (bootId == 0 || keys.peer().bootId() == bootId)) {
                return keys;
            }
        }
        return null;
    }

    /**
     * This member dials a disconnected peer, which may have restarted without keys behind a firewall that blocks it.
     */
    void onConnection(boolean isConnected, long nowNs) {
        isUnanswered = !isConnected && hasNoKeysNewerThan(UNKNOWN_KEY_GRACE_NS, nowNs);
    }

    boolean hasAdded() {
        return !added.isEmpty();
    }

    /** Installs added keys, drops expired ones and applies the rules. */
    void update(long nowNs) {
        for (SessionKeys keys = added.poll(); keys != null; keys = added.poll()) {
            if (sessions.size() == SESSIONS_MAX) {
                int oldest = SESSIONS_MAX - 1;
                drop(sessions.get(oldest).equals(forSending()) ? oldest - 1 : oldest);
            }
            sessions.add(0, keys);
            hasExchanged = true;
            isOutOfSync = false;
            isUnanswered = false;
        }
        for (int i = sessions.size() - 1; i >= 0; i--) {
            if (sessions.get(i).isExpired(nowNs)) {
                drop(i);
            }
        }
        boolean wasRequired = isRequired;
        isRequired = isOwnUrlSecure ? isPeerUrlSecure || hasExchanged : isPeerUrlSecure && hasCertificate;
        if (isRequired && !wasRequired) {
            isSwitching = isStreamPlaintext[0] || isStreamPlaintext[1];
            switchDeadlineNs = nowNs + SWITCH_NS;
            Arrays.fill(isStreamPlaintext, isSwitching);
        }
        isSwitching &= nowNs - switchDeadlineNs < 0;
        allowsPlaintext = !isRequired || isSwitching;
    }

    /** Any thread. */
    boolean allowsPlaintext() {
        return allowsPlaintext;
    }

    /** Whether the streams to the peer should be encrypted ones. */
    boolean shouldEncrypt() {
        return !allowsPlaintext || forSending() != null;
    }

    boolean canSend() {
        return allowsPlaintext() || forSending() != null;
    }

    /** The newest keys of the process that is accepted as the member, else the newest of any, else null. */
    SessionKeys forSending() {
        SessionKeys newest = null;
        for (int i = 0; i < sessions.size(); i++) {
            SessionKeys keys = sessions.get(i);
            if (keys.isConfirmed()) {
                if (keys.peer().bootId() == acceptedBootId.getAsLong()) {
                    return keys;
                }
                newest = newest == null ? keys : newest;
            }
        }
        return newest;
    }

    /** The newest keys of each process that has claimed to be the member. */
    Collection<SessionKeys> forEachProcess() {
        Map<Long, SessionKeys> byBootId = new LinkedHashMap<>();
        for (SessionKeys keys : sessions) {
            if (keys.isConfirmed()) {
                byBootId.putIfAbsent(keys.peer().bootId(), keys);
            }
        }
        return byBootId.values();
    }

    /** Null if the key is not known. */
    SessionKeys forReceiving(long keyId, long nowNs) {
        if (hasAdded()) {
            update(nowNs);
        }
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).peer().keyId() == keyId) {
                return sessions.get(i);
            }
        }
        isOutOfSync |= hasNoKeysNewerThan(UNKNOWN_KEY_GRACE_NS, nowNs);
        return null;
    }

    void onEncrypted(StreamKind streamKind) {
        isStreamPlaintext[streamKind.code()] = false;
    }

    /** Handles the arrival of a plaintext piece; returns whether it is accepted. */
    boolean admitPlaintext(StreamKind streamKind, long nowNs) {
        if (isRequired) {
            isOutOfSync |= isSettled(nowNs);
            return isSwitching && isStreamPlaintext[streamKind.code()];
        }
        while (!sessions.isEmpty() && isSettled(nowNs)) {
            drop(0); // the URLs are http again, and the peer has restarted without keys
        }
        isStreamPlaintext[streamKind.code()] = true;
        return true;
    }

    private boolean isSettled(long nowNs) {
        return hasNoKeysNewerThan(SETTLE_NS, nowNs);
    }

    private boolean hasNoKeysNewerThan(long ageNs, long nowNs) {
        return sessions.isEmpty() || sessions.get(0).ageNs(nowNs) >= ageNs;
    }

    /** Whether this member should dial the peer for new keys. */
    boolean needsExchange(long nowNs) {
        if (!isRequired || !isPeerUrlSecure || hasAdded() || !isSettled(nowNs)) {
            return false;
        }
        SessionKeys keys = forSending();
        return keys == null || isOutOfSync || isUnanswered || keys.needsRekey(nowNs, rekeyAgeNs);
    }

    /** Whether a notice that this process is a duplicate comes from the peer; see {@link KeyOffer#duplicateToken}. */
    boolean isDuplicateToken(String token) {
        if (token.isEmpty()) {
            return !isRequired;
        }
        byte[] quoted = token.getBytes(StandardCharsets.UTF_8);
        return sessions.stream()
                .map(keys -> keys.own().duplicateToken().getBytes(StandardCharsets.UTF_8))
                .anyMatch(own -> MessageDigest.isEqual(own, quoted));
    }
}
