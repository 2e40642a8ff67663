package io.stele.machine;

import io.stele.index.KeyIndex;
import io.stele.machine.auth.AuthOperations;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.TokenTable;
import io.stele.machine.cluster.AlarmRules;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.follow.FollowOperations;
import io.stele.machine.history.Compactor;
import io.stele.machine.index.Indexes;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.Operations;
import io.stele.machine.lease.LeaseOperations;
import io.stele.machine.legacy.DowngradeTarget;
import io.stele.machine.range.RangeScan;
import io.stele.machine.range.SortBudget;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.machine.txn.Txn;
import io.stele.storage.page.PageStore;

/** The tables and operations of one state, loaded from its store and wired together. */
final class StateParts {
    final PageStore store;
    final MachineLimits limits;
    final MachineMetadata metadata;
    final StateDigest digest = new StateDigest();
    final LeaseTable leases;
    final OperationCounts counts = new OperationCounts();
    final LeaseOperations leaseOperations;
    final MemberTable members;
    final AuthOperations auth;
    final AuthTable authTable;
    final TokenTable tokens;
    final Authorizer authorizer;
    final AlarmTable alarms;
    final AlarmRules alarmRules;
    final DowngradeTarget downgrade;
    final SystemOperations systemOperations;
    final SessionTable sessions;
    final KeySpace space;
    final Indexes indexes;
    final Operations operations;
    final SortBudget txnSortBudget;
    final RangeScan txnScan;
    final Txn txn;
    final Compactor compactor;
    final FollowOperations follow;

    StateParts(PageStore store, KeyIndex index, MachineLimits limits) {
        this.store = store;
        this.limits = limits;
        metadata = new MachineMetadata(store.userMetadata());
        metadata.requireLevelAtMost(limits.featureLevelMax());
        digest.load(metadata.digestLow(), metadata.digestHigh());
        leases = new LeaseTable(store, metadata, digest);
        members = new MemberTable(store);
        alarms = new AlarmTable(store);
        alarmRules = new AlarmRules(alarms, metadata);
        downgrade = new DowngradeTarget(store);
        systemOperations = new SystemOperations(alarms, downgrade);
        space = new KeySpace(store, index, metadata, digest, leases);
        sessions = new SessionTable(store, space, digest, limits);
        if (metadata.featureLevel() >= FeatureLevel.VALUE_EXTENTS) {
            space.useExtents();
        }
        indexes = new Indexes(store, space, metadata, digest, limits);
        authTable = new AuthTable(store, digest);
        tokens = new TokenTable(authTable, limits);
        authorizer = new Authorizer(authTable, new LeaseTable(store, metadata, digest));
        auth = new AuthOperations(authTable, tokens, space);
        operations = new Operations(space, leases, counts);
        leaseOperations = new LeaseOperations(leases, space, operations, counts);
        // A transaction's reply is stored, so it must not depend on other reads on this member.
        txnSortBudget = new SortBudget(limits.sortedRowsMax());
        txnScan = new RangeScan(space, limits, txnSortBudget, null).keepAllSortedRows();
        txn = new Txn(space, leases, operations, limits, txnScan, null);
        compactor = new Compactor(store, space, metadata);
        follow = new FollowOperations(
                store,
                metadata,
                new FollowOperations.Targets(space, operations, leaseOperations, auth, authTable, compactor));
    }
}
