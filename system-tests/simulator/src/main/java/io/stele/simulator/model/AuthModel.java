package io.stele.simulator.model;

import static io.stele.simulator.message.Messages.bytes;
import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.simulator.message.CanonicalReply;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** Users, roles and permissions at one log index, by etcd's rules. It shares no code with the server's authorizer. */
public final class AuthModel {
    private static final String ROOT = "root";

    /** Keys are Latin-1 strings here, so this is greater than every key. */
    private static final String NO_END = String.valueOf(Character.MAX_VALUE);

    /**
     * A user's credentials.
     *
     * @param logIndex the entry that set them; tokens from before it are revoked
     * @param revision requests that were authenticated before this auth revision are refused
     */
    public record Credentials(String passwordHash, long logIndex, long revision) {}

    private record Member(String user, String role) {}

    private record Grant(String role, String from, String to) {}

    private final Map<String, Credentials> users = new TreeMap<>();
    private final Set<String> roles = new TreeSet<>();
    private final Set<Member> members = new LinkedHashSet<>();
    private final Map<Grant, PermissionType> grants = new LinkedHashMap<>();
    private long revision = 1;
    private long enabledRevision;
    private boolean isEnabled;

    public AuthModel copy() {
        AuthModel copy = new AuthModel();
        copy.users.putAll(users);
        copy.roles.addAll(roles);
        copy.members.addAll(members);
        copy.grants.putAll(grants);
        copy.revision = revision;
        copy.enabledRevision = enabledRevision;
        copy.isEnabled = isEnabled;
        return copy;
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    /** Null if there is no such user. */
    public Credentials credentials(String user) {
        return users.get(user);
    }

    /** Whether credentials checked at that auth revision predate the user's password or the enabling of auth. */
    public boolean isOutdated(String user, long checkedRevision) {
        return users.containsKey(user) && checkedRevision < Math.max(enabledRevision, users.get(user).revision);
    }

    public boolean hasRole(String role) {
        return roles.contains(role);
    }

    public boolean isRoot(String user) {
        return members.contains(new Member(user, ROOT));
    }

    /** Applies an AuthChangeRequest and returns its answer. The workload never removes root or its role. */
    public byte[] apply(byte[] request, long logIndex, long keyRevision, boolean canEnable) {
        var d = decode(request, new AuthChangeRequestDecoder()::wrapAndApplyHeader);
        String name = text(d::wrapName);
        Member member = new Member(name, text(d::wrapRole));
        Credentials credentials = new Credentials(text(d::wrapPasswordHash), logIndex, revision + 1);
        String key = text(d::wrapKey);
        Grant grant = new Grant(name, key, end(key, text(d::wrapRangeEnd)));
        ApiError error = refusal(d.change(), member, grant, canEnable);
        if (error != null) {
            return error(d.correlationId(), error);
        }
        boolean counts = true;
        switch (d.change()) {
            case ENABLE -> {
                counts = false;
                enabledRevision = isEnabled ? enabledRevision : revision;
                isEnabled = true;
            }
            case DISABLE -> {
                counts = isEnabled;
                isEnabled = false;
            }
            case USER_ADD, USER_PASSWORD -> users.put(name, credentials);
            case USER_DELETE -> {
                users.remove(name);
                members.removeIf(each -> each.user.equals(name));
            }
            case USER_GRANT -> counts = members.add(member);
            case USER_REVOKE -> members.remove(member);
            case ROLE_ADD -> roles.add(name);
            case ROLE_DELETE -> {
                roles.remove(name);
                members.removeIf(each -> each.role.equals(name));
                grants.keySet().removeIf(each -> each.role.equals(name));
            }
            case ROLE_GRANT -> grants.put(grant, d.permission());
            case ROLE_REVOKE -> grants.remove(grant);
            case NULL_VAL, SBE_UNKNOWN -> throw new AssertionError("refused above");
        }
        revision += counts ? 1 : 0;
        Reply reply = new Reply();
        reply.auth(d.correlationId(), keyRevision, revision, isEnabled);
        return CanonicalReply.canonical(List.of(reply.take()));
    }

    private ApiError refusal(AuthChange change, Member member, Grant grant, boolean canEnable) {
        boolean isUser = users.containsKey(member.user);
        boolean isRole = roles.contains(grant.role);
        return switch (change) {
            case ENABLE -> unless(canEnable, ApiError.AUTH_NOT_ENFORCED);
            case DISABLE -> null;
            case USER_ADD -> unless(!isUser, ApiError.USER_EXISTS);
            case USER_DELETE, USER_PASSWORD -> unless(isUser, ApiError.USER_NOT_FOUND);
            case USER_GRANT ->
                isUser
                        ? unless(member.role.equals(ROOT) || roles.contains(member.role), ApiError.ROLE_NOT_FOUND)
                        : ApiError.USER_NOT_FOUND;
            case USER_REVOKE ->
                isUser ? unless(members.contains(member), ApiError.ROLE_NOT_GRANTED) : ApiError.USER_NOT_FOUND;
            case ROLE_ADD -> unless(!isRole, ApiError.ROLE_EXISTS);
            case ROLE_DELETE, ROLE_GRANT -> unless(isRole, ApiError.ROLE_NOT_FOUND);
            case ROLE_REVOKE ->
                isRole ? unless(grants.containsKey(grant), ApiError.PERMISSION_NOT_GRANTED) : ApiError.ROLE_NOT_FOUND;
            case NULL_VAL, SBE_UNKNOWN -> ApiError.UNIMPLEMENTED;
        };
    }

    private static ApiError unless(boolean condition, ApiError error) {
        return condition ? null : error;
    }

    /** An error in the canonical form of replies. */
    public static byte[] error(long correlationId, ApiError error) {
        Reply reply = new Reply();
        reply.error(correlationId, error);
        return CanonicalReply.canonical(List.of(reply.take()));
    }

    /** Whether the user may make the request. In the workload, only root uses leases, sessions and compaction. */
    public boolean allows(String user, byte[] request) {
        return !isEnabled || isRoot(user) || (users.containsKey(user) && allows(user, new OpReader().read(request)));
    }

    private boolean allows(String user, Op op) {
        if (op instanceof Op.Put put) {
            return allowsWrite(user, put.key(), new byte[0], put.previous());
        }
        if (op instanceof Op.Delete delete) {
            return allowsWrite(user, delete.key(), delete.end(), delete.previous());
        }
        if (op instanceof Op.Range range) {
            return covers(user, PermissionType.READ, range.key(), range.end());
        }
        return op instanceof Op.Txn txn
                && txn.compares().stream()
                        .allMatch(compare -> covers(user, PermissionType.READ, compare.key(), compare.end()))
                && Stream.concat(txn.success().stream(), txn.failure().stream()).allMatch(inner -> allows(user, inner));
    }

    private boolean allowsWrite(String user, byte[] key, byte[] end, boolean returnsPrevious) {
        return covers(user, PermissionType.WRITE, key, end)
                && (!returnsPrevious || covers(user, PermissionType.READ, key, end));
    }

    /** A gap can begin only at the first key of the range, or where a grant ends. */
    private boolean covers(String user, PermissionType type, byte[] key, byte[] rangeEnd) {
        String from = new String(key, StandardCharsets.ISO_8859_1);
        String to = end(from, new String(rangeEnd, StandardCharsets.ISO_8859_1));
        List<Grant> held = grants.keySet().stream()
                .filter(grant -> members.contains(new Member(user, grant.role)))
                .filter(grant -> grants.get(grant) == type || grants.get(grant) == PermissionType.READWRITE)
                .toList();
        return Stream.concat(Stream.of(from), held.stream().map(Grant::to).filter(point -> isIn(point, from, to)))
                .allMatch(point -> held.stream().anyMatch(grant -> isIn(point, grant.from, grant.to)));
    }

    private static boolean isIn(String key, String from, String to) {
        return from.compareTo(key) <= 0 && key.compareTo(to) < 0;
    }

    private static String end(String key, String rangeEnd) {
        return rangeEnd.isEmpty() ? key + "\0" : rangeEnd.equals("\0") ? NO_END : rangeEnd;
    }

    private static String text(Consumer<DirectBuffer> field) {
        return new String(bytes(field), StandardCharsets.ISO_8859_1);
    }
}
