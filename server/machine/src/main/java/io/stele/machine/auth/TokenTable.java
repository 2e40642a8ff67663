package io.stele.machine.auth;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.legacy.SessionEviction;
import io.stele.machine.legacy.TokenOwners;
import io.stele.machine.record.AuthDescriptor;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The simple tokens of the cluster. Only the SHA-256 of a token's secret is stored, so the log and the pages hold
 * nothing that a client could present. A token is identified by the log index that issued it. Its age is a log index
 * too: members propose renewals of tokens in use, and the leader proposes the expiry of the others.
 */
public final class TokenTable implements TokensView {
    /** Below feature level 6, a login beyond this evicts a token. */
    private static final int LEGACY_TOKENS_MAX = 100_000;

    /** From feature level 6 on, one entry lets at most so many tokens expire. The leader then proposes another. */
    private static final int EXPIRED_PER_ENTRY_MAX = 16 * 1024;

    private final AuthTable table;
    private final int capacity;
    private final UserShares shares;
    private final TokenRequestDecoder request = new TokenRequestDecoder();
    private final MutableDirectBuffer value = new ExpandableArrayBuffer();
    private YieldHook yieldHook = YieldHook.NONE;
    private long changeCount;
    /** Null until the table is full below feature level 6. */
    private TokenOwners owners;

    public TokenTable(AuthTable table, MachineLimits limits) {
        this.table = table;
        capacity = limits.tokenCapacity();
        shares = new UserShares(capacity, visitor -> forEach(token -> visitor.accept(userOf(token))));
    }

    public void yieldHook(YieldHook newYieldHook) {
        yieldHook = newYieldHook;
    }

    @Override
    public long changeCount() {
        return changeCount;
    }

    @Override
    public long count() {
        return table.tokenCount();
    }

    @Override
    public boolean isCrowded() {
        return count() > capacity / 2;
    }

    @Override
    public AuthRecord.Token find(long issuedIndex) {
        Slice found = table.get(AuthDescriptor.TOKEN, name(issuedIndex));
        return found == null ? null : AuthRecord.Token.decode(found);
    }

    @Override
    public long oldestRenewedIndex() {
        byte[] oldest = table.nameAfter(AuthDescriptor.TOKEN_BY_AGE, null);
        return oldest == null ? Long.MAX_VALUE : logIndex(oldest);
    }

    /** Applies a TokenRequest. The reply's token is only the public part: the entry's log index. */
    public void apply(MessageSequence message, long logIndex, long revision, ReplyEncoder reply) {
        message.decode(request);
        ApiError error = switch (request.action()) {
            case ISSUE -> issue(logIndex);
            case RENEW -> renew(request.logIndex(), logIndex);
            case EXPIRE -> {
                expire(request.logIndex(), evicts() ? Long.MAX_VALUE : EXPIRED_PER_ENTRY_MAX);
                yield null;
            }
            case REVOKE -> {
                if (find(request.logIndex()) != null) {
                    remove(request.logIndex());
                }
                yield null;
            }
            case NULL_VAL, SBE_UNKNOWN -> ApiError.UNIMPLEMENTED;
        };
        if (reply != null && error != null) {
            reply.error(error, request.correlationId(), revision);
        } else if (reply != null) {
            reply.authenticate(request.correlationId(), revision, Long.toString(logIndex));
        }
    }

    public void removeAll() {
        expire(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    void removeOf(byte[] user) {
        byte[] name = table.nameAfter(AuthDescriptor.TOKEN, null);
        while (name != null) {
            if (Arrays.equals(find(logIndex(name)).user(), user)) {
                remove(logIndex(name));
            }
            yieldHook.run();
            name = table.nameAfter(AuthDescriptor.TOKEN, name);
        }
    }

    private ApiError issue(long logIndex) {
        byte[] userName = new byte[request.nameLength()];
        request.getName(userName, 0, userName.length);
        byte[] hash = new byte[request.tokenHashLength()];
        request.getTokenHash(hash, 0, hash.length);
        if (!table.isEnabled()) {
            return ApiError.AUTH_NOT_ENABLED;
        }
        AuthRecord.User user = table.user(userName);
        if (user == null || request.authRevision() < table.validSince(user)) {
            return ApiError.AUTH_FAILED; // the password changed while it was being checked
        }
        if (!evicts()) {
            owners = null;
            if (!shares.admits(new String(userName, UTF_8), count())) {
                return ApiError.TOO_MANY_REQUESTS;
            }
        } else if (count() >= LEGACY_TOKENS_MAX) {
            removeRenewedAt(
                    table.featureLevel() < SessionEviction.FAIR_LEVEL
                            ? oldestRenewedIndex()
                            : owners().oldestOfLargest(userName));
        }
        put(logIndex, new AuthRecord.Token(logIndex, hash, userName));
        return null;
    }

    private boolean evicts() {
        return table.featureLevel() < MachineMetadata.NO_EVICTION_LEVEL;
    }

    private ApiError renew(long issuedIndex, long logIndex) {
        AuthRecord.Token token = find(issuedIndex);
        if (token == null) {
            return ApiError.INVALID_AUTH_TOKEN;
        }
        remove(issuedIndex);
        put(issuedIndex, new AuthRecord.Token(logIndex, token.hash(), token.user()));
        return null;
    }

    private void expire(long renewedIndexMax, long countMax) {
        for (long i = 0; i < countMax && count() > 0 && oldestRenewedIndex() <= renewedIndexMax; i++) {
            removeRenewedAt(oldestRenewedIndex());
            yieldHook.run();
        }
        if (count() < LEGACY_TOKENS_MAX / 2) {
            owners = null;
        }
    }

    private void removeRenewedAt(long renewedIndex) {
        Slice issued = table.get(AuthDescriptor.TOKEN_BY_AGE, name(renewedIndex));
        remove(issued.buffer().getLong(issued.offset(), LITTLE_ENDIAN));
    }

    private TokenOwners owners() {
        if (owners == null) {
            TokenOwners all = new TokenOwners();
            forEach(token -> all.add(token.user(), token.renewedIndex()));
            owners = all;
        }
        return owners;
    }

    private void forEach(Consumer<AuthRecord.Token> visitor) {
        for (byte[] name = table.nameAfter(AuthDescriptor.TOKEN, null);
                name != null;
                name = table.nameAfter(AuthDescriptor.TOKEN, name)) {
            visitor.accept(find(logIndex(name)));
            yieldHook.run();
        }
    }

    private static String userOf(AuthRecord.Token token) {
        return new String(token.user(), UTF_8);
    }

    private void put(long issuedIndex, AuthRecord.Token token) {
        shares.onAdded(userOf(token));
        if (owners != null) {
            owners.add(token.user(), token.renewedIndex());
        }
        table.put(AuthDescriptor.TOKEN, name(issuedIndex), value, token.encode(value));
        value.putLong(0, issuedIndex, LITTLE_ENDIAN);
        table.put(AuthDescriptor.TOKEN_BY_AGE, name(token.renewedIndex()), value, Long.BYTES);
    }

    private void remove(long issuedIndex) {
        AuthRecord.Token token = find(issuedIndex);
        shares.onRemoved(userOf(token));
        if (owners != null) {
            owners.remove(token.user(), token.renewedIndex());
        }
        table.remove(AuthDescriptor.TOKEN_BY_AGE, name(token.renewedIndex()));
        table.remove(AuthDescriptor.TOKEN, name(issuedIndex));
        changeCount++;
    }

    private static byte[] name(long logIndex) {
        return ByteBuffer.allocate(Long.BYTES).putLong(logIndex).array();
    }

    private static long logIndex(byte[] name) {
        return ByteBuffer.wrap(name).getLong();
    }
}
