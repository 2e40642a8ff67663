package io.stele.backup.etcd;

import io.stele.index.AbsentKeyIndex;
import io.stele.index.KeyIndex;
import io.stele.machine.FeatureLevel;
import io.stele.machine.RequestLevel;
import io.stele.machine.StateBootstrap;
import io.stele.machine.StateCheck;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.AuthImport;
import io.stele.machine.history.HistoryImport;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.storage.page.PageStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Copies etcd's database into an empty page store and verifies the copy. The result depends only on the file, so
 * members that restore it separately start with the same digest. Versions left by an unfinished etcd compaction are
 * copied too, and swept when the member starts.
 */
final class StateConversion {
    private static final int PROGRESS_VERSIONS = 100_000;

    private final EtcdDatabase database;
    private final PageStore store;
    private final Consumer<String> progress;
    private final MachineMetadata metadata;
    private final StateDigest digest = new StateDigest();
    private final LeaseTable leases;
    private final HistoryImport history;
    private long versionCount;
    private long verifiedCount;
    private long userCount;
    private long roleCount;

    StateConversion(EtcdDatabase database, PageStore store, Consumer<String> progress) {
        this.database = database;
        this.store = store;
        this.progress = progress;
        metadata = new MachineMetadata(store.userMetadata());
        leases = new LeaseTable(store, metadata, digest);
        history = new HistoryImport(store);
    }

    void run() {
        metadata.compactRevision(database.compactRevision());
        store.beginBatch();
        try {
            database.leases(this::grant);
            metadata.revision(database.versions(this::copy));
            history.finish(digest, leases, this::replaceMissingLease);
        } finally {
            store.endBatch();
        }
        copyAuth();
        metadata.digest(digest.low(), digest.high());
        metadata.applied(StateBootstrap.LOG_INDEX, StateBootstrap.TERM);

        Predicate<HistoryImport.Version> isStored = history.comparison();
        database.versions(version -> verify(version, isStored));
        try (KeyIndex index = new AbsentKeyIndex()) {
            List<String> problems = StateCheck.run(new StateMachine(store, index, new MachineLimits()));
            require(problems.isEmpty(), "the converted state is inconsistent: " + problems);
        }
        progress.accept("copied and verified " + versionCount + " key versions, " + leases.count() + " leases, "
                + userCount + " users and " + roleCount + " roles; authentication is "
                + (database.isAuthEnabled() ? "enabled" : "disabled"));
    }

    private void grant(LeaseRecord lease) {
        lease.grantedIndex = StateBootstrap.LOG_INDEX - 1;
        lease.epoch = StateBootstrap.LOG_INDEX;
        leases.grant(lease);
    }

    /** etcd keeps a key whose lease is missing, and never expires it. */
    private void replaceMissingLease(long leaseId) {
        LeaseRecord lease = new LeaseRecord();
        lease.leaseId = leaseId;
        lease.ttl = MachineLimits.LEASE_TTL_MAX;
        lease.remaining = lease.ttl;
        grant(lease);
        progress.accept("lease " + Long.toHexString(leaseId)
                + " has keys but is missing from the snapshot; created it with the maximum TTL");
    }

    private void copy(HistoryImport.Version version) {
        int keyLength = version.key().capacity();
        checkLength(version, "key", keyLength, KeyDescriptor.keyLengthMax(store.keyLengthMax()));
        int valueLengthMax = store.valueLengthMax() - RevisionDescriptor.HEADER_LENGTH_MAX - keyLength;
        checkLength(version, "value", version.value().capacity(), valueLengthMax);
        if (RevisionDescriptor.HEADER_LENGTH_MAX + keyLength + version.value().capacity()
                > RequestLevel.BASE_LENGTH_MAX) {
            metadata.featureLevel(FeatureLevel.AUTH);
        }
        history.add(version);
        if (++versionCount % PROGRESS_VERSIONS == 0) {
            progress.accept("copied " + versionCount + " key versions, up to revision " + version.main());
        }
    }

    private static void checkLength(HistoryImport.Version version, String part, int length, int lengthMax) {
        if (length > lengthMax) {
            throw refused("revision " + version.main() + " has a " + part + " of " + length + " bytes and the limit is "
                    + lengthMax + "; delete the key in etcd, compact past the deletion and take a new snapshot");
        }
    }

    private void copyAuth() {
        AuthImport auth = new AuthImport(store, digest, database.authRevision());
        database.roles((name, role) -> {
            require(auth.addRole(name, role), "a role's name or permission list is too long");
            roleCount++;
        });
        database.users((name, user) -> {
            require(auth.addUser(name, user), "a user's name or role list is too long");
            userCount++;
        });
        if (database.isAuthEnabled()) {
            metadata.featureLevel(FeatureLevel.AUTH);
            require(auth.enable(), "authentication is enabled, but there is no root user with the root role");
        }
    }

    private void verify(HistoryImport.Version version, Predicate<HistoryImport.Version> isStored) {
        if (!isStored.test(version)) {
            throw refused("the copy of revision " + version.main() + " differs from the snapshot");
        }
        if (++verifiedCount % PROGRESS_VERSIONS == 0) {
            progress.accept("verified " + verifiedCount + " of " + versionCount + " key versions");
        }
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw refused(problem);
        }
    }

    private static SnapshotException refused(String problem) {
        return new SnapshotException("cannot restore the etcd snapshot: " + problem);
    }
}
