package io.stele.machine.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.auth.GrantCache.Grants;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.Access;
import io.stele.protocol.codec.AccessCheckRequestDecoder;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.AuthReadRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides whether a principal may make a request, from the replicated state alone. It is called at admission, and again
 * where the request takes effect: at apply for a write, at the read index for a linearizable read.
 *
 * <p>The rule comes from the request's row in {@link RequestType}. The errors are etcd's.
 */
public final class Authorizer {
    private final AuthTable table;
    private final GrantCache cache;
    private final KeyAccess keys;
    private final MessageSequence request = new MessageSequence();
    private final AuthReadRequestDecoder authRead = new AuthReadRequestDecoder();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final AccessCheckRequestDecoder accessCheck = new AccessCheckRequestDecoder();
    private final AlarmRequestDecoder alarm = new AlarmRequestDecoder();
    private final LeaseRevokeRequestDecoder revoke = new LeaseRevokeRequestDecoder();
    private final LeaseKeepAliveRequestDecoder keepAlive = new LeaseKeepAliveRequestDecoder();
    private final LeaseTimeToLiveRequestDecoder timeToLive = new LeaseTimeToLiveRequestDecoder();

    /** {@code leases} must be the authorizer's own instance: a check moves its cursor. */
    public Authorizer(AuthTable table, LeaseTable leases) {
        this.table = table;
        cache = new GrantCache(table);
        keys = new KeyAccess(leases);
    }

    /** Why the request is denied, or null if it is allowed. The request is well formed. */
    public ApiError check(Principal principal, RequestType type, DirectBuffer buffer, int offset, int length) {
        if (!table.isEnabled()) {
            return null;
        }
        request.wrap(buffer, offset, length).next();
        if (isPublic(type.permission())) {
            return null;
        }
        return switch (principal.kind()) {
            case INTERNAL -> null;
            case ANONYMOUS ->
                type == RequestType.MEMBER_LIST && principal.equals(Principal.CERTIFIED)
                        ? null
                        : ApiError.USER_NAME_EMPTY;
            case MONITOR -> allowIf(type.permission() == Permission.USER_OR_MONITOR || isCount(type));
            case USER, JWT_USER -> checkUser(principal, type.permission());
        };
    }

    /**
     * Why an open watch has to end, or null. It outlives the expiry of the token that opened it, but not a change of
     * the password.
     */
    public ApiError checkOpenWatch(Principal principal, byte[] key, byte[] rangeEnd) {
        if (!table.isEnabled() || principal.kind() == Principal.Kind.INTERNAL) {
            return null;
        }
        if (!principal.isUser()) {
            return ApiError.USER_NAME_EMPTY;
        }
        Grants grants = cache.of(principal.user());
        if (grants == null) {
            return ApiError.PERMISSION_DENIED;
        }
        if (principal.authRevision() < grants.validSince()) {
            return ApiError.AUTH_OLD_REVISION;
        }
        return allowIf(grants.isRoot()
                || grants.readable()
                        .contains(
                                new UnsafeBuffer(key), 0, key.length, new UnsafeBuffer(rangeEnd), 0, rangeEnd.length));
    }

    /** The keys for which {@link #check} allows the principal's reads; null if it denies them whatever their keys. */
    public ReadableKeys readableKeys(Principal principal) {
        if (!table.isEnabled()) {
            return ReadableKeys.ALL;
        }
        Grants grants = principal.isUser() ? cache.of(principal.user()) : null;
        if (grants == null || isOld(principal, grants, true)) {
            return null;
        }
        return grants.isRoot() ? ReadableKeys.ALL : new ReadableKeys(grants);
    }

    /** Rises when {@link #readableKeys} must be dropped: permissions have changed, or take too much memory. */
    public long changeCount() {
        return table.changeCount() + cache.overflowCount();
    }

    /** Whether the principal has every permission of a client, as everyone has while authentication is disabled. */
    public boolean isRoot(Principal principal) {
        return !table.isEnabled() || (principal.isUser() && checkUser(principal, Permission.ROOT) == null);
    }

    /** The offset of the first comparison or operation of a transaction that the user may not make; else -1. */
    public int deniedOperation(Principal principal, DirectBuffer buffer, int offset, int length) {
        Grants grants = principal.isUser() ? cache.of(principal.user()) : null;
        request.wrap(buffer, offset, length).next();
        return grants == null || grants.isRoot() || keys.allowsOperations(grants, request)
                ? -1
                : request.messageOffset();
    }

    /** Whether the principal may read every key of the lease, which a list of leases requires of each. */
    public boolean mayListLease(Principal principal, long leaseId) {
        if (!table.isEnabled() || principal.kind() == Principal.Kind.INTERNAL) {
            return true;
        }
        Grants grants = principal.isUser() ? cache.of(principal.user()) : null;
        return grants != null && (grants.isRoot() || keys.coversLease(grants.readable(), leaseId));
    }

    private boolean isPublic(Permission permission) {
        return permission == Permission.PUBLIC
                || (permission == Permission.AUTH_READ
                        && request.decode(authRead).question() == AuthQuestion.STATUS);
    }

    private boolean isCount(RequestType type) {
        return type == RequestType.RANGE && request.decode(range).flags().countOnly();
    }

    private ApiError checkUser(Principal principal, Permission permission) {
        Grants grants = cache.of(principal.user());
        if (grants == null) {
            return isOldJwt(principal) ? ApiError.AUTH_OLD_REVISION : checkUnknownUser(permission);
        }
        boolean namesKeys = permission == Permission.KEYS
                || permission == Permission.WATCH
                || (permission == Permission.ACCESS_CHECK
                        && request.decode(accessCheck).access() != Access.ROOT);
        if (isOld(principal, grants, namesKeys)) {
            return ApiError.AUTH_OLD_REVISION;
        }
        return allowIf(grants.isRoot() ? permission != Permission.INTERNAL : allows(principal, grants, permission));
    }

    private boolean isOld(Principal principal, Grants grants, boolean namesKeys) {
        return principal.authRevision() < grants.validSince() || (namesKeys && isOldJwt(principal));
    }

    private boolean isOldJwt(Principal principal) {
        return principal.kind() == Principal.Kind.JWT_USER && principal.authRevision() < table.revision();
    }

    /** As in etcd, a valid certificate whose common name is no user still counts as authenticated. */
    private ApiError checkUnknownUser(Permission permission) {
        return switch (permission) {
            case PUBLIC, USER, USER_OR_MONITOR -> null;
            case ALARM -> isAlarmList() ? null : ApiError.USER_NOT_FOUND;
            case ROOT, AUTH_READ -> ApiError.USER_NOT_FOUND;
            case INTERNAL, KEYS, WATCH, LEASE_REVOKE, LEASE_KEEP_ALIVE, LEASE_TIME_TO_LIVE, ACCESS_CHECK ->
                ApiError.PERMISSION_DENIED;
        };
    }

    private boolean allows(Principal principal, Grants grants, Permission permission) {
        return switch (permission) {
            case PUBLIC, USER, USER_OR_MONITOR -> true;
            case ROOT, INTERNAL -> false;
            case KEYS -> keys.allowsOperations(grants, request);
            case WATCH -> keys.coversRange(grants.readable(), request);
            case LEASE_REVOKE ->
                keys.coversLease(grants.writable(), request.decode(revoke).leaseId());
            case LEASE_KEEP_ALIVE ->
                keys.coversLease(grants.writable(), request.decode(keepAlive).leaseId());
            case LEASE_TIME_TO_LIVE ->
                !request.decode(timeToLive).flags().keys() || keys.coversLease(grants.readable(), timeToLive.leaseId());
            case ALARM -> isAlarmList();
            case AUTH_READ -> readsOwnRecord(principal.user().getBytes(UTF_8));
            case ACCESS_CHECK -> hasAccess(grants);
        };
    }

    private boolean isAlarmList() {
        return request.decode(alarm).action() == AlarmAction.LIST;
    }

    private boolean readsOwnRecord(byte[] user) {
        request.decode(authRead);
        byte[] name = new byte[authRead.nameLength()];
        authRead.getName(name, 0, name.length);
        return switch (authRead.question()) {
            case USER -> Arrays.equals(name, user);
            case ROLE -> table.user(user).hasRole(name);
            case STATUS, USERS, ROLES, NULL_VAL, SBE_UNKNOWN -> false;
        };
    }

    private boolean hasAccess(Grants grants) {
        return switch (request.decode(accessCheck).access()) {
            case USER -> true;
            case READ -> keys.coversRange(grants.readable(), request);
            case WRITE -> keys.coversRange(grants.writable(), request);
            case READWRITE ->
                keys.coversRange(grants.readable(), request) && keys.coversRange(grants.writable(), request);
            case ROOT, NULL_VAL, SBE_UNKNOWN -> false;
        };
    }

    private static ApiError allowIf(boolean isAllowed) {
        return isAllowed ? null : ApiError.PERMISSION_DENIED;
    }
}
