package io.stele.machine;

import io.stele.index.KeyIndex;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.auth.TokenTable;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.follow.FollowState;
import io.stele.machine.history.HistoryScan;
import io.stele.machine.index.Indexes;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.RecentCompactions;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.legacy.DowngradeTarget;
import io.stele.machine.range.IndexedReads;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.protocol.Crc32c;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.io.Fetch;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * The replicated state: keys with their history, leases, users and roles, and client sessions. The same entries in the
 * same order make the same state and the same replies on every member: there is no clock here, no thread, no
 * randomness, no I/O but the page store's.
 *
 * <p>Called by one thread. An entry that cannot be applied as asked is answered with etcd's error and changes nothing
 * but the applied index. An exception out of {@link #apply} means that this member's data can no longer be trusted.
 */
public final class StateMachine implements MachineView {
    /** Type of the empty log entry with which a leader begins its term. */
    public static final byte NOOP = 0;

    /** Type of the log entries that are requests without a principal; see also {@link PrincipalEntry}. */
    public static final byte COMMAND = 1;

    /** Type of the log entries that change the membership. */
    public static final byte MEMBERSHIP = 2;

    private final EntryLevel entryLevel = new EntryLevel();
    private final StateParts state;
    private final Commands commands;
    private final Reads reads;
    private final Supplier<IndexedReads> indexedReads;
    private final AdmissionQueries checks;
    private final LeasesView leases;
    private final Sweep sweep;
    private final HistoryScan historyScan;
    private final ApplyBatch batch;
    private final Crc32c crc = new Crc32c();

    /** Loads the state from the store; an empty store yields an empty state. */
    public StateMachine(PageStore store, KeyIndex index, MachineLimits limits) {
        state = new StateParts(store, index, limits);
        commands = new Commands(state);
        reads = new Reads(state);
        indexedReads = () -> new IndexedReads(state.space, limits);
        checks = new AdmissionQueries(state);
        leases = new LeasesView(state);
        sweep = new Sweep(state, reads);
        historyScan = new HistoryScan(state.space);
        batch = new ApplyBatch(state);
    }

    @Override
    public Reads reads() {
        return reads;
    }

    @Override
    public Supplier<IndexedReads> indexedReads() {
        return indexedReads;
    }

    @Override
    public AdmissionQueries checks() {
        return checks;
    }

    @Override
    public LeasesView leases() {
        return leases;
    }

    public ApplyBatch batch() {
        return batch;
    }

    public Sweep sweep() {
        return sweep;
    }

    /** Sets the hook that is called repeatedly during a long apply. */
    public void yieldHook(YieldHook value) {
        commands.yieldHook(value);
    }

    /** The feature level of the state in a store; throws UnsupportedVersionException if this build cannot read it. */
    public static int featureLevel(PageStore store) {
        return new MachineMetadata(store.userMetadata()).featureLevel();
    }

    @Override
    public int featureLevel() {
        return state.metadata.featureLevel();
    }

    @Override
    public AuthTable auth() {
        return state.authTable;
    }

    @Override
    public Indexes indexes() {
        return state.indexes;
    }

    @Override
    public TokenTable tokens() {
        return state.tokens;
    }

    @Override
    public Authorizer authorizer() {
        return state.authorizer;
    }

    @Override
    public long appliedIndex() {
        return state.metadata.appliedIndex();
    }

    @Override
    public OperationCounts counts() {
        return state.counts;
    }

    @Override
    public long appliedTerm() {
        return state.metadata.appliedTerm();
    }

    @Override
    public long revision() {
        return state.metadata.revision();
    }

    @Override
    public long compactRevision() {
        return state.metadata.compactRevision();
    }

    @Override
    public boolean isPhysicallyCompacted(long revision) {
        return state.compactor.isSwept(revision);
    }

    @Override
    public boolean hasSwept(long revision) {
        return state.compactor.isBeyond(revision);
    }

    @Override
    public HistoryScan historyScan() {
        return historyScan;
    }

    @Override
    public RecentCompactions recentCompactions() {
        return state.compactor.recent();
    }

    @Override
    public void listener(ChangeListener listener) {
        state.space.listener(listener);
    }

    @Override
    public long keyCount() {
        return state.space.keys.countedEntries();
    }

    @Override
    public long digestLow() {
        return state.metadata.digestLow() + systemDigestLow();
    }

    @Override
    public long digestHigh() {
        return state.metadata.digestHigh() + systemDigestHigh();
    }

    /** The part of the digest that is recomputed whenever it changes. */
    long systemDigestLow() {
        return state.members.digestLow()
                + state.alarms.digestLow()
                + state.downgrade.digest()
                + featureLevel()
                - FeatureLevel.BASE;
    }

    long systemDigestHigh() {
        return state.members.digestHigh()
                + state.alarms.digestHigh()
                + state.downgrade.digest()
                + (followsEtcd() ? 1 : 0);
    }

    @Override
    public SessionsView sessions() {
        return state.sessions;
    }

    /** Marks the state in a store as installed from another member's snapshot. */
    public static void markInstalled(PageStore received) {
        new MachineMetadata(received.userMetadata()).installed();
    }

    @Override
    public long installedIndex() {
        return state.metadata.installedIndex();
    }

    @Override
    public MemberTable members() {
        return state.members;
    }

    @Override
    public AlarmTable alarms() {
        return state.alarms;
    }

    @Override
    public long startRevision() {
        return state.metadata.startRevision();
    }

    @Override
    public long etcdClusterId() {
        return state.metadata.etcdClusterId();
    }

    @Override
    public boolean followsEtcd() {
        return state.metadata.followsEtcd();
    }

    @Override
    public FollowState followState() {
        return new FollowState(Math.max(0, state.metadata.etcdRevision() - revision()), state.metadata.reportTimeMs());
    }

    @Override
    public DowngradeTarget downgrade() {
        return state.downgrade;
    }

    @Override
    public boolean isCold() {
        return state.space.prefetcher.dryRun.isCold();
    }

    @Override
    public boolean fetch(
            long logIndex,
            byte entryType,
            DirectBuffer buffer,
            int offset,
            int length,
            boolean isAwaited,
            Fetch fetch) {
        entryLevel.require(entryType, buffer, offset, length, state.limits.featureLevelMax());
        return (entryType != COMMAND && entryType != PrincipalEntry.TYPE)
                || state.space.prefetcher.run(
                        fetch, () -> commands.fetch(logIndex, entryType, buffer, offset, length, isAwaited));
    }

    /** Applies an entry that has no checksum yet. */
    public void apply(
            long logIndex, long term, byte entryType, DirectBuffer buffer, int offset, int length, ReplyEncoder reply) {
        apply(logIndex, term, entryType, buffer, offset, length, crc.of(buffer, offset, length), reply);
    }

    /**
     * Executes the log entry that follows the last one applied. {@code reply} is null if no client waits here. An entry
     * of an unsupported feature level throws UnsupportedVersionException and changes nothing.
     */
    public void apply(
            long logIndex,
            long term,
            byte entryType,
            DirectBuffer buffer,
            int offset,
            int length,
            int entryCrc,
            ReplyEncoder reply) {
        if (logIndex != state.metadata.appliedIndex() + 1) {
            throw new IllegalStateException(
                    "cannot apply entry " + logIndex + " at applied index " + state.metadata.appliedIndex());
        }
        entryLevel.require(entryType, buffer, offset, length, state.limits.featureLevelMax());
        if (entryType == COMMAND || entryType == PrincipalEntry.TYPE) {
            commands.apply(logIndex, term, entryType, buffer, offset, length, entryCrc, reply);
        } else if (entryType == MEMBERSHIP) {
            state.members.apply(buffer, offset, length);
        }
        state.metadata.applied(logIndex, term);
    }

    KeySpace space() {
        return state.space;
    }

    LeaseTable leaseTable() {
        return state.leases;
    }

    PageStore store() {
        return state.store;
    }

    @Override
    public long historyBegin() {
        return state.space.historyBegin();
    }
}
