package io.stele.machine.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.record.AuthRecord;
import io.stele.protocol.codec.PermissionType;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Object2ObjectHashMap;

/** The merged permissions of recently seen users. Derived from the auth table, and dropped whenever that changes. */
final class GrantCache {
    private static final long HEAP_BYTES_MAX = 16 * 1024 * 1024;
    private static final int USER_OVERHEAD_BYTES = 256;

    private final AuthTable table;
    private final Object2ObjectHashMap<String, Grants> byUser = new Object2ObjectHashMap<>();
    private long changeCount;
    private long heapBytes;
    private long overflowCount;

    GrantCache(AuthTable table) {
        this.table = table;
    }

    /** Null if there is no such user. */
    Grants of(String userName) {
        if (changeCount != table.changeCount()) {
            changeCount = table.changeCount();
            clear();
        }
        Grants grants = byUser.get(userName);
        return grants != null ? grants : load(userName);
    }

    long overflowCount() {
        return overflowCount;
    }

    private Grants load(String userName) {
        AuthRecord.User user = table.user(userName.getBytes(UTF_8));
        if (user == null) {
            return null;
        }
        List<AuthRecord.Permission> readable = new ArrayList<>();
        List<AuthRecord.Permission> writable = new ArrayList<>();
        for (byte[] roleName : user.roles) {
            AuthRecord.Role role = table.role(roleName);
            if (role == null) {
                continue; // the root role can be granted without being created
            }
            for (AuthRecord.Permission permission : role.permissions) {
                boolean isBoth = permission.type() == PermissionType.READWRITE.value();
                if (isBoth || permission.type() == PermissionType.READ.value()) {
                    readable.add(permission);
                }
                if (isBoth || permission.type() == PermissionType.WRITE.value()) {
                    writable.add(permission);
                }
            }
        }
        Grants grants = new Grants(
                user.hasRole(AuthTable.ROOT),
                table.validSince(user),
                new KeyIntervals(readable),
                new KeyIntervals(writable));
        if (heapBytes > HEAP_BYTES_MAX) {
            overflowCount++;
            clear();
        }
        heapBytes +=
                USER_OVERHEAD_BYTES + userName.length() + grants.readable.heapBytes() + grants.writable.heapBytes();
        byUser.put(userName, grants);
        return grants;
    }

    private void clear() {
        byUser.clear();
        heapBytes = 0;
    }

    /** What one user may do, with credentials checked at auth revision {@code validSince} or later. */
    record Grants(boolean isRoot, long validSince, KeyIntervals readable, KeyIntervals writable) {}
}
