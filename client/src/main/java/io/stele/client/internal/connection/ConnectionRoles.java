package io.stele.client.internal.connection;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a {@link ConnectionSlot}'s connections. Each has one {@link Role}. At most one is
 * <em>current</em>, which means that it takes new requests, and at most one is the spare.
 *
 * <pre>
 *   DIALLING ──► SERVING ──► AT_LEADER, UNANSWERED or STOPPING ──► NONE
 *                  ▲ ▼
 *                 SPARE
 * </pre>
 *
 * <p>Only the holder of the slot's lock changes a role. Any thread may read them.
 *
 * <p>A lock guards the changes, and not a thread, because the connections of one client can run on several network
 * threads, and a lost one must be given up before its requests are retried.
 */
final class ConnectionRoles {
    enum Role {
        /** The slot has not taken the connection, or has given it up. Its pending requests may still get replies. */
        NONE,
        DIALLING,
        SERVING,
        /** A lookup has named its member as the leader. If another leader is found, its writes may never end. */
        AT_LEADER,
        /** A NAT or a firewall may have forgotten it. It is used until a second connection answers. */
        UNANSWERED,
        /** Its server is shutting down. It is used until there is another. */
        STOPPING,
        /** Where a direct client goes when it loses the leader or becomes light. */
        SPARE;

        boolean isCurrent() {
            return this == SERVING || this == AT_LEADER || this == UNANSWERED || this == STOPPING;
        }

        private boolean mayFollow(Role before) {
            return switch (this) {
                case NONE -> true;
                case DIALLING -> before == NONE;
                case SERVING -> before != AT_LEADER && before != STOPPING;
                case AT_LEADER -> before == SERVING;
                case UNANSWERED, SPARE -> before != DIALLING && before != STOPPING;
                case STOPPING -> before.isCurrent();
            };
        }
    }

    /** Copied on each change. It has no connection with the role {@code NONE}. */
    private volatile Map<MemberConnection, Role> roles = new LinkedHashMap<>();

    /** Saves each request the search. */
    private volatile @Nullable MemberConnection current;

    Role of(@Nullable MemberConnection connection) {
        return roles.getOrDefault(connection, Role.NONE);
    }

    /** Null if there is none. */
    @Nullable
    MemberConnection current() {
        return current;
    }

    /** Null if there is none. */
    @Nullable
    MemberConnection spare() {
        return with(Role.SPARE).stream().findFirst().orElse(null);
    }

    List<MemberConnection> with(Role role) {
        return roles.entrySet().stream()
                .filter(entry -> entry.getValue() == role)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** A connection that becomes the current one or the spare displaces the last, whose role becomes {@code NONE}. */
    void assign(MemberConnection connection, Role role) {
        assert role.mayFollow(of(connection)) : of(connection) + " cannot become " + role;
        Map<MemberConnection, Role> next = new LinkedHashMap<>(roles);
        next.values().removeIf(other -> role == Role.SPARE ? other == role : role.isCurrent() && other.isCurrent());
        if (role == Role.NONE) {
            next.remove(connection);
        } else {
            next.put(connection, role);
        }
        roles = next;
        if (role.isCurrent()) {
            current = connection;
        } else if (connection == current) {
            current = null;
        }
    }
}
