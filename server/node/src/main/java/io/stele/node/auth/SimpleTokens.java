package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.MachineView;
import io.stele.machine.auth.Principal;
import io.stele.machine.auth.TokensView;
import io.stele.machine.record.AuthRecord;
import io.stele.node.log.IndexAges;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.TokenAction;
import io.stele.protocol.codec.TokenRequestEncoder;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.agrona.ExpandableArrayBuffer;

/**
 * Simple tokens: {@code secret.logIndex}, where the entry at that index replicated the SHA-256 of the 256-bit secret.
 *
 * <p>The TTL slides for the whole cluster. A member that sees a token older than a quarter of the TTL proposes its
 * renewal, and a token expires at one and a quarter. So it lasts at least the TTL after its last use on any member. A
 * member without quorum cannot renew; it keeps accepting a token that it has itself seen within the TTL.
 *
 * <p>A full table refuses logins. So that a long TTL does not let abandoned tokens fill it, a crowded table has a TTL
 * of five minutes at most, counted from when it became crowded.
 */
final class SimpleTokens implements TokenProvider {
    private static final int SECRET_BYTES = 32;
    private static final int SECRET_LENGTH = 43;
    private static final Pattern FORMAT = Pattern.compile("[\\w-]{" + SECRET_LENGTH + "}\\.[1-9]\\d{0,17}");
    private static final int CACHED_MAX = 16 * 1024;
    private static final long RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long CROWDED_TTL_NS_MAX = TimeUnit.MINUTES.toNanos(5);
    private static final byte[] NO_BYTES = {};

    private final AuthHost host;
    private final AuthWorkers workers;
    private final long ttlNs;
    private final long retryNs;
    private final long crowdedTtlNs;
    private final Ages usual;
    private final LruCache<String, Known> known = new LruCache<>(CACHED_MAX);
    private final ArrayDeque<Known> toRenew = new ArrayDeque<>();
    /** The ages that decide on renewals and expiry: {@link #usual}, unless the table is crowded. */
    private Ages current;

    private boolean isCrowded;
    private MachineView machine;
    private boolean isExpiring;
    private long expiryCheckedNs;

    SimpleTokens(AuthHost host, AuthWorkers workers, long ttlNs, long nowNs) {
        this.host = host;
        this.workers = workers;
        this.ttlNs = ttlNs;
        retryNs = Math.min(RETRY_NS_MAX, ttlNs / 8);
        crowdedTtlNs = Math.min(ttlNs, CROWDED_TTL_NS_MAX);
        usual = new Ages(ttlNs);
        current = usual;
        expiryCheckedNs = nowNs;
    }

    @Override
    public void issue(String user, long authRevision, TokenResult onResult) {
        String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(workers.randomBytes(SECRET_BYTES));
        propose(
                TokenAction.ISSUE,
                0,
                authRevision,
                user.getBytes(UTF_8),
                Sha256.of(secret),
                (logIndex, error) -> onResult.accept(error == null ? secret + "." + logIndex : null, error));
    }

    @Override
    public void revoke(String token, long nowNs, Consumer<ApiError> onResult) {
        Known entry = find(token, nowNs);
        if (entry == null) {
            onResult.accept(null);
        } else {
            propose(
                    TokenAction.REVOKE,
                    entry.issuedIndex,
                    0,
                    NO_BYTES,
                    NO_BYTES,
                    (index, error) -> onResult.accept(error));
        }
    }

    @Override
    public Principal principal(String token, long nowNs) {
        Known entry = find(token, nowNs);
        if (entry == null || (entry.renewedIndex <= usual.expiry.oldIndex() && nowNs - entry.usedNs >= ttlNs)) {
            return null;
        }
        entry.usedNs = nowNs;
        long staleIndex = Math.max(usual.renewal.oldIndex(), current.renewal.oldIndex());
        if (entry.renewedIndex <= staleIndex && !entry.isRenewing && nowNs - entry.renewalNs >= retryNs) {
            entry.isRenewing = true;
            entry.renewalNs = nowNs;
            toRenew.add(entry);
        }
        if (entry.principal.authRevision() != machine.auth().revision()) {
            entry.principal =
                    Principal.user(entry.principal.user(), machine.auth().revision());
        }
        return entry.principal;
    }

    /** Half of the shortest TTL, so that the node hears of a use in time to renew the token. */
    @Override
    public long remainingNs(String token) {
        return crowdedTtlNs / 2;
    }

    @Override
    public boolean needsVerification(String token) {
        return false;
    }

    @Override
    public void verify(String token, Runnable onVerified) {
        onVerified.run();
    }

    @Override
    public boolean isAhead(String token) {
        return issuedIndex(token) > host.machine().appliedIndex();
    }

    /** A failed renewal is repeated at the token's next use, and a failed expiry at a later tick. */
    @Override
    public void onTick(long nowNs) {
        MachineView state = host.machine();
        if (!state.auth().isEnabled()) {
            toRenew.clear();
            return;
        }
        if (isCrowded != state.tokens().isCrowded()) {
            isCrowded = !isCrowded;
            current = isCrowded ? new Ages(crowdedTtlNs) : usual;
        }
        usual.onTick(state.appliedIndex(), nowNs);
        if (isCrowded) {
            current.onTick(state.appliedIndex(), nowNs);
        }
        while (!toRenew.isEmpty()) {
            Known entry = toRenew.poll();
            propose(
                    TokenAction.RENEW,
                    entry.issuedIndex,
                    0,
                    NO_BYTES,
                    NO_BYTES,
                    (index, error) -> entry.isRenewing = false);
        }
        if (host.isLeader() && !isExpiring && nowNs - expiryCheckedNs >= retryNs) {
            expiryCheckedNs = nowNs;
            long expiredIndex = Math.max(usual.expiry.oldIndex(), current.expiry.oldIndex());
            if (state.tokens().oldestRenewedIndex() <= expiredIndex) {
                isExpiring = true;
                propose(TokenAction.EXPIRE, expiredIndex, 0, NO_BYTES, NO_BYTES, (index, error) -> isExpiring = false);
            }
        }
    }

    /** The token as of the applied index, or null. A cached token costs no hashing and no page read. */
    @SuppressWarnings("ReferenceEquality")
    private Known find(String token, long nowNs) {
        if (machine != host.machine()) {
            machine = host.machine();
            known.clear();
        }
        TokensView table = machine.tokens();
        Known entry = known.get(token);
        if (entry != null && entry.changeCount == table.changeCount()) {
            return entry;
        }
        long issuedIndex = entry == null ? issuedIndex(token) : entry.issuedIndex;
        AuthRecord.Token record = table.find(issuedIndex);
        if (record == null) {
            return null;
        }
        if (entry == null) {
            if (!MessageDigest.isEqual(record.hash(), Sha256.of(token.substring(0, SECRET_LENGTH)))) {
                return null;
            }
            entry = new Known(issuedIndex, new String(record.user(), UTF_8), nowNs - ttlNs);
            known.put(token, entry);
        }
        entry.renewedIndex = record.renewedIndex();
        entry.changeCount = table.changeCount();
        return entry;
    }

    /** 0, which no entry has, if the text is not a simple token. */
    private static long issuedIndex(String token) {
        return FORMAT.matcher(token).matches() ? Long.parseLong(token.substring(SECRET_LENGTH + 1)) : 0;
    }

    private void propose(
            TokenAction action, long logIndex, long authRevision, byte[] user, byte[] hash, TokenResult onResult) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        TokenRequestEncoder request =
                new TokenRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        request.correlationId(0).logIndex(logIndex).authRevision(authRevision).action(action);
        request.putName(user, 0, user.length).putTokenHash(hash, 0, hash.length);
        host.propose(buffer, request.limit(), onResult);
    }

    /** The entries that are old enough for a renewal, and for expiry. */
    private static final class Ages {
        private final IndexAges renewal;
        private final IndexAges expiry;

        Ages(long ttlNs) {
            renewal = new IndexAges(ttlNs / 5); // with the sampling error, less than a quarter
            expiry = new IndexAges(ttlNs + ttlNs / 4);
        }

        void onTick(long appliedIndex, long nowNs) {
            renewal.onTick(appliedIndex, nowNs);
            expiry.onTick(appliedIndex, nowNs);
        }
    }

    /** A token whose secret matched its hash. */
    private static final class Known {
        private final long issuedIndex;
        private Principal principal;
        private long renewedIndex;
        private long changeCount;
        private long usedNs;
        private long renewalNs;
        private boolean isRenewing;

        Known(long issuedIndex, String user, long longAgoNs) {
            this.issuedIndex = issuedIndex;
            principal = Principal.user(user, 0);
            usedNs = longAgoNs;
            renewalNs = longAgoNs;
        }
    }
}
