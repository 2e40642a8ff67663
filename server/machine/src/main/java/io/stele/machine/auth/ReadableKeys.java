package io.stele.machine.auth;

import io.stele.protocol.MessageSequence;
import org.agrona.DirectBuffer;

/** The keys that a principal may read in one state of the users and roles. Immutable, so any thread may use it. */
public final class ReadableKeys {
    static final ReadableKeys ALL = new ReadableKeys(null);

    /** Null for all keys. */
    private final GrantCache.Grants grants;

    ReadableKeys(GrantCache.Grants grants) {
        this.grants = grants;
    }

    /** The {@link Authorizer}'s comparison of keys, for one thread. Allocates nothing. */
    public static final class Check {
        /** Only a write can name a lease. */
        private final KeyAccess access = new KeyAccess(null);

        private final MessageSequence request = new MessageSequence();

        /** For a range, or a transaction that only reads. */
        public boolean allows(ReadableKeys keys, DirectBuffer read, int offset, int length) {
            return keys.grants == null || access.allowsOperations(keys.grants, request.first(read, offset, length));
        }
    }
}
