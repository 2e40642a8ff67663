package io.stele.machine.auth;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.record.AuthDescriptor;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The auth tree: users, roles, the auth revision and whether authentication is enabled. */
public final class AuthTable {
    /** Longest record of a user or role; a grant that would exceed it is refused. */
    static final int RECORD_LENGTH_MAX = 1024 * 1024;

    /** The kind under which these entries enter the digest. */
    public static final long DIGEST_KIND = 0x3F84D5B5B5470917L;

    static final byte[] ROOT = "root".getBytes(UTF_8);

    private static final long FIRST_REVISION = 1;
    private static final byte[] NO_NAME = {};

    private final BTree tree;
    private final Cursor cursor;
    private final StateDigest digest;
    private final MachineMetadata metadata;
    private final Slice slice = new Slice();
    private final UnsafeBuffer key = KeySpace.scratch(PageStoreContext.KEY_LENGTH_MAX);
    private final MutableDirectBuffer value = new ExpandableArrayBuffer(512);

    private long revision = FIRST_REVISION;
    private long enabledRevision;
    private long changeCount;

    public AuthTable(PageStore store, StateDigest digest) {
        tree = store.tree(TreeIds.AUTH);
        cursor = tree.cursor();
        this.digest = digest;
        metadata = new MachineMetadata(store.userMetadata());
        if (find(AuthDescriptor.STATE, NO_NAME)) {
            revision = AuthDescriptor.authRevision(slice);
            enabledRevision = AuthDescriptor.enabledRevision(slice);
        }
    }

    /** Counts changes of users and roles; 1 when there was none. */
    public long revision() {
        return revision;
    }

    public boolean isEnabled() {
        return enabledRevision != 0;
    }

    /** Rises whenever a permission may have changed; unlike the revision, also on enabling. Not replicated. */
    public long changeCount() {
        return changeCount;
    }

    /** The oldest auth revision at which credentials of this user can have been checked and still be valid. */
    public long validSince(AuthRecord.User user) {
        return Math.max(enabledRevision, user.credentialRevision);
    }

    /** As in etcd, enabling keeps the revision. The state must be at feature level 2. */
    void enable() {
        enabledRevision = revision;
        putState();
    }

    void disable() {
        enabledRevision = 0;
        commit();
    }

    /** Takes over another store's auth revision and setting. */
    void adopt(long newRevision, boolean isEnabled) {
        revision = newRevision;
        enabledRevision = isEnabled ? newRevision : 0;
        putState();
    }

    /** Counts one more change. */
    void commit() {
        revision++;
        putState();
    }

    private void putState() {
        changeCount++;
        value.putLong(0, revision, LITTLE_ENDIAN);
        value.putLong(Long.BYTES, enabledRevision, LITTLE_ENDIAN);
        put(
                AuthDescriptor.STATE,
                NO_NAME,
                isEnabled() ? AuthDescriptor.ENABLED_STATE_LENGTH : AuthDescriptor.STATE_LENGTH);
    }

    /** Null if there is no such user. */
    public AuthRecord.User user(byte[] name) {
        return find(AuthDescriptor.USER, name) ? AuthRecord.User.decode(slice) : null;
    }

    /** Null if there is no such role. */
    AuthRecord.Role role(byte[] name) {
        return find(AuthDescriptor.ROLE, name) ? AuthRecord.Role.decode(slice) : null;
    }

    /** False if the record would be too long: nothing has changed. */
    boolean putUser(byte[] name, AuthRecord.User user) {
        return put(AuthDescriptor.USER, name, user.encode(value));
    }

    boolean putRole(byte[] name, AuthRecord.Role role) {
        return put(AuthDescriptor.ROLE, name, role.encode(value));
    }

    /** False if there is none. */
    boolean removeUser(byte[] name) {
        return remove(AuthDescriptor.USER, name);
    }

    boolean removeRole(byte[] name) {
        return remove(AuthDescriptor.ROLE, name);
    }

    int userCount() {
        return count(AuthDescriptor.USER);
    }

    int roleCount() {
        return count(AuthDescriptor.ROLE);
    }

    /** The user whose name follows, in the order of bytes; the first one after null. Null if there is none. */
    byte[] userAfter(byte[] name) {
        return nameAfter(AuthDescriptor.USER, name);
    }

    byte[] roleAfter(byte[] name) {
        return nameAfter(AuthDescriptor.ROLE, name);
    }

    private int count(byte kind) {
        int count = 0;
        for (boolean on = seek(kind, NO_NAME); on && isAt(kind); on = cursor.next()) {
            count++;
        }
        return count;
    }

    /** Reads one name at a time, because all names together may not fit into the heap. */
    byte[] nameAfter(byte kind, byte[] name) {
        boolean on = seek(kind, name == null ? NO_NAME : name);
        if (on && name != null && isAt(kind) && Arrays.equals(name, nameAtCursor())) {
            on = cursor.next();
        }
        return on && isAt(kind) ? nameAtCursor() : null;
    }

    private boolean seek(byte kind, byte[] name) {
        return cursor.seek(key, 0, encodeKey(kind, name));
    }

    private boolean isAt(byte kind) {
        return cursor.key().buffer().getByte(cursor.key().offset()) == kind;
    }

    private byte[] nameAtCursor() {
        Slice found = cursor.key();
        byte[] name = new byte[found.length() - AuthDescriptor.NAME_OFFSET];
        found.buffer().getBytes(found.offset() + AuthDescriptor.NAME_OFFSET, name);
        return name;
    }

    int featureLevel() {
        return metadata.featureLevel();
    }

    long tokenCount() {
        return tree.countedEntries();
    }

    /** An entry's value, valid until the next call; null if there is none. */
    Slice get(byte kind, byte[] name) {
        return find(kind, name) ? slice : null;
    }

    private boolean find(byte kind, byte[] name) {
        boolean mayExist = name.length <= key.capacity() - AuthDescriptor.NAME_OFFSET;
        return mayExist && tree.get(key, 0, encodeKey(kind, name), slice);
    }

    private boolean put(byte kind, byte[] name, int length) {
        return put(kind, name, value, length);
    }

    boolean put(byte kind, byte[] name, DirectBuffer record, int length) {
        if (length > RECORD_LENGTH_MAX) {
            return false;
        }
        int keyLength = encodeKey(kind, name);
        if (tree.get(key, 0, keyLength, slice)) {
            digest.removeEntry(DIGEST_KIND, key, keyLength, slice.buffer(), slice.offset(), slice.length());
        }
        tree.put(key, 0, keyLength, record, 0, length, kind == AuthDescriptor.TOKEN);
        digest.addEntry(DIGEST_KIND, key, keyLength, record, 0, length);
        return true;
    }

    boolean remove(byte kind, byte[] name) {
        int keyLength = encodeKey(kind, name);
        if (!tree.get(key, 0, keyLength, slice)) {
            return false;
        }
        digest.removeEntry(DIGEST_KIND, key, keyLength, slice.buffer(), slice.offset(), slice.length());
        return tree.remove(key, 0, keyLength);
    }

    private int encodeKey(byte kind, byte[] name) {
        key.putByte(0, kind);
        key.putBytes(AuthDescriptor.NAME_OFFSET, name);
        return AuthDescriptor.NAME_OFFSET + name.length;
    }
}
