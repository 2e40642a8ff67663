package io.stele.machine;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.Principal;
import io.stele.machine.auth.TokensView;
import io.stele.machine.cluster.AlarmsView;
import io.stele.machine.cluster.DowngradeView;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.index.IndexesView;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.kv.CountsView;
import io.stele.machine.kv.HistoryReader;
import io.stele.machine.kv.LeaseVisitor;
import io.stele.machine.kv.RecentCompactions;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.lease.LeaseObserver;
import io.stele.machine.record.LeaseRecord;
import io.stele.transport.ApiError;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * Read access to the {@link StateMachine}, for the node's thread. Nothing reachable from here changes the replicated
 * state: only a committed log entry may, or the members would diverge. The last three methods subscribe to changes.
 */
public interface MachineView {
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

    RecentCompactions recentCompactions();

    long keyCount();

    /** Low half of a digest of live keys, leases, indexes, members and alarms: equal at equal applied indexes. */
    long digestLow();

    long digestHigh();

    CountsView counts();

    MemberTable members();

    AlarmsView alarms();

    /** The announced downgrade target. */
    DowngradeView downgrade();

    AuthTable auth();

    TokensView tokens();

    Authorizer authorizer();

    IndexesView indexes();

    long leaseCount();

    /** Client sessions that writes may name to be done exactly once. */
    long sessionCount();

    /** Seconds that a lease was granted for, or -1. */
    long leaseTtl(long leaseId);

    void forEachLease(LeaseVisitor visitor);

    /** Visits leases in unsigned ID order, from an id on, at most {@code limit}; returns how many. */
    int visitLeases(long fromId, int limit, LeaseVisitor visitor);

    /** False if there is no such lease. */
    boolean findLease(long leaseId, LeaseRecord into);

    /** Creates a reader of past changes. */
    HistoryReader history();

    /** Validates a request before it is proposed or read, in etcd's order. Returns the error, or null. */
    ApiError validate(DirectBuffer request, int offset, int length);

    /** Why a request would be refused for an alarm, were it applied now; null if it would not. */
    ApiError alarmRefusal(DirectBuffer request, int offset, int length);

    /** Keys that a request removes at most, in the current state; -1 for one that may add data. */
    long removalCount(DirectBuffer request, int offset, int length);

    /** Keys that a transaction may look at, in the current state. */
    long lookupCount(DirectBuffer request, int offset, int length);

    /** Whether a change of this entry's bytes would be found in the checksum of the value that it stores. */
    boolean carriesChecksum(byte entryType, DirectBuffer buffer, int offset, int length);

    /** How many of the next {@code count} entries are worth a {@link #prefetch}. */
    int readAhead(int count);

    /** Starts reading pages that a committed entry will need when it is applied. */
    void prefetch(byte entryType, DirectBuffer buffer, int offset, int length);

    /**
     * Answers a read. If the reply holds only the first slice, returns the continuation, which the caller must close.
     */
    SlicedRead read(DirectBuffer buffer, int offset, int length, int sliceBytes, ReplyEncoder reply);

    /** The same for a principal that the {@link #authorizer} has accepted. */
    SlicedRead read(
            Principal principal, DirectBuffer buffer, int offset, int length, int sliceBytes, ReplyEncoder reply);

    /** Answers a lease TTL request with {@code secondsLeft}, if the lease exists. Returns the number of keys. */
    int readTimeToLive(DirectBuffer buffer, int offset, int length, long secondsLeft, ReplyEncoder reply);

    /** Sets the listener that is called for every change as it is applied. */
    void listener(ChangeListener listener);

    /** Sets the observer of lease changes. */
    void leaseObserver(LeaseObserver observer);

    /** Retains compacted history from the revision that the supplier returns. */
    void historyHold(LongSupplier oldestWanted);
}
