package io.stele.machine.auth;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.record.AuthDescriptor;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.storage.page.PageStore;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes another store's users, roles and auth setting into an empty page store. */
public final class AuthImport {
    private final AuthTable table;
    private final int nameLengthMax;

    /** The auth revision is kept, so that a JWT that was stale in the other store stays stale. */
    public AuthImport(PageStore store, StateDigest digest, long authRevision) {
        UnsafeBuffer state = new UnsafeBuffer(new byte[AuthDescriptor.STATE_LENGTH]);
        state.putLong(0, Math.max(1, authRevision), LITTLE_ENDIAN);
        new AuthTable(store, digest).put(AuthDescriptor.STATE, new byte[0], state, state.capacity());
        table = new AuthTable(store, digest); // loads that revision
        nameLengthMax = KeyDescriptor.keyLengthMax(store.keyLengthMax());
    }

    /** False if the name or the record is too long. */
    public boolean addUser(byte[] name, AuthRecord.User user) {
        return name.length <= nameLengthMax && table.putUser(name, user);
    }

    /** False if the name or the record is too long. */
    public boolean addRole(byte[] name, AuthRecord.Role role) {
        return name.length <= nameLengthMax && table.putRole(name, role);
    }

    /** False if there is no root user with the root role. The caller raises the feature level. */
    public boolean enable() {
        AuthRecord.User root = table.user(AuthTable.ROOT);
        if (root == null || !root.hasRole(AuthTable.ROOT)) {
            return false;
        }
        table.enable();
        return true;
    }
}
