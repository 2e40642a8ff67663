package io.stele.machine;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.TokensView;
import io.stele.machine.cluster.AlarmsView;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.follow.FollowState;
import io.stele.machine.history.HistoryScan;
import io.stele.machine.index.IndexesView;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.kv.CountsView;
import io.stele.machine.kv.RecentCompactions;
import io.stele.machine.legacy.DowngradeView;
import io.stele.machine.range.IndexedReads;
import io.stele.storage.page.io.Fetch;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Read access to the {@link StateMachine}, for the node's thread. Nothing reachable from here changes the replicated
 * state: only a committed log entry may, or the members would diverge.
 */
public interface MachineView {
    Reads reads();

    /** The same object for as long as this state lives. Any thread may call it, once, for a reader of its own. */
    Supplier<IndexedReads> indexedReads();

    AdmissionQueries checks();

    LeasesView leases();

    /** The cluster's feature level as of the applied index. */
    int featureLevel();

    long appliedIndex();

    long appliedTerm();

    /** The applied index at which this state was installed from a snapshot; 0 if it never was. */
    long installedIndex();

    /** The newest revision; 1 when nothing was ever written. */
    long revision();

    /** The oldest readable revision; -1 before the first compaction. */
    long compactRevision();

    /** From this revision on every event is still there; it may be before the compacted one. */
    long historyBegin();

    /** Whether a physical compaction at this revision has finished removing its versions. */
    boolean isPhysicallyCompacted(long revision);

    /** Whether the versions that a compaction at this revision has discarded no longer count as data. */
    boolean hasSwept(long revision);

    RecentCompactions recentCompactions();

    HistoryScan historyScan();

    long keyCount();

    /** Low half of a digest of live keys, leases, indexes, members and alarms: equal at equal applied indexes. */
    long digestLow();

    long digestHigh();

    CountsView counts();

    MemberTable members();

    AlarmsView alarms();

    /** Whether the cluster follows etcd, and so serves no clients. Once false, it stays so. */
    boolean followsEtcd();

    /** All zero unless the cluster follows etcd. */
    FollowState followState();

    /** See {@link io.stele.protocol.TimelineMark#startRevision}. */
    long startRevision();

    /** See {@link io.stele.protocol.TimelineMark#etcdClusterId}. */
    long etcdClusterId();

    /** The announced downgrade target. */
    DowngradeView downgrade();

    AuthTable auth();

    TokensView tokens();

    Authorizer authorizer();

    IndexesView indexes();

    SessionsView sessions();

    /** Whether entries and reads need a dry run with {@code fetch} first. */
    boolean isCold();

    /**
     * Whether an entry, which need not be committed, could be applied now without waiting for the disk. If not, ask
     * again when {@code fetch} has ended. Not during an apply.
     *
     * @param isAwaited whether a client of this member waits for the reply
     */
    boolean fetch(
            long logIndex, byte entryType, DirectBuffer buffer, int offset, int length, boolean isAwaited, Fetch fetch);

    /** Sets the listener that is called for every change as it is applied. */
    void listener(ChangeListener listener);
}
