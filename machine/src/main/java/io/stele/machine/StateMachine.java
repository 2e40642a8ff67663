package io.stele.machine;

import io.stele.index.KeyIndex;
import io.stele.index.KeyRecord;
import io.stele.machine.auth.AuthOperations;
import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Authorizer;
import io.stele.machine.auth.Principal;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.auth.TokenTable;
import io.stele.machine.cluster.AlarmRules;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.cluster.DowngradeTarget;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.index.Indexes;
import io.stele.machine.kv.ChangeListener;
import io.stele.machine.kv.Compactor;
import io.stele.machine.kv.HistoryReader;
import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.kv.LeaseVisitor;
import io.stele.machine.kv.LookupCount;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.Operations;
import io.stele.machine.kv.RangeQuery;
import io.stele.machine.kv.RangeScan;
import io.stele.machine.kv.RecentCompactions;
import io.stele.machine.kv.RemovalCount;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.kv.SortBudget;
import io.stele.machine.kv.Txn;
import io.stele.machine.kv.VersionSummary;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.lease.LeaseObserver;
import io.stele.machine.lease.LeaseOperations;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.storage.page.PageStore;
import io.stele.transport.ApiError;
import io.stele.transport.Crc32c;
import io.stele.transport.Crc32cAlgebra;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.CloseSessionRequestDecoder;
import io.stele.transport.codec.CompactRequestDecoder;
import io.stele.transport.codec.FeatureLevelRequestDecoder;
import io.stele.transport.codec.LeaseExpireRequestDecoder;
import io.stele.transport.codec.OpenSessionRequestDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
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

    private static final int SPARE_SCANS_MAX = 16;

    private final PageStore store;
    private final MachineLimits limits;
    private final MachineMetadata metadata;
    private final StateDigest digest = new StateDigest();
    private final LeaseTable leases;
    private final OperationCounts counts = new OperationCounts();
    private final LeaseOperations leaseOperations;
    private final MemberTable members;
    private final AuthOperations auth;
    private final AuthTable authTable;
    private final TokenTable tokens;
    private final Authorizer authorizer;
    private final PrincipalEntry principals = new PrincipalEntry();
    private final AlarmTable alarms;
    private final AlarmRules alarmRules;
    private final DowngradeTarget downgrade;
    private final SystemOperations systemOperations;
    private final SessionTable sessions;
    private final KeySpace space;
    private final Indexes indexes;
    private final Operations operations;
    private final Txn txn;
    private final Compactor compactor;
    private final RequestCheck requestCheck;
    private final SortBudget sortBudget;
    private final List<RangeScan> openScans = new ArrayList<>();
    private final List<RangeScan> spareScans = new ArrayList<>();
    private final Consumer<RangeScan> takeBack = this::release;

    private final Crc32c crc = new Crc32c();
    private final MessageSequence sequence = new MessageSequence();
    private final CompactRequestDecoder compact = new CompactRequestDecoder();
    private final OpenSessionRequestDecoder openSession = new OpenSessionRequestDecoder();
    private final CloseSessionRequestDecoder closeSession = new CloseSessionRequestDecoder();

    /** Holds a reply that a session must store when no client waits on this member. */
    private final ReplyEncoder unsent = new ReplyEncoder();

    private YieldHook yieldHook = YieldHook.NONE;
    private final RemovalCount removals;
    private final LookupCount lookups;
    private LongSupplier historyHold = () -> Long.MAX_VALUE;
    private final RangeQuery pointQuery = new RangeQuery();
    private final KeyRecord record = new KeyRecord();
    private final RevisionView content = new RevisionView();

    /** Loads the state from the store; an empty store yields an empty state. */
    public StateMachine(PageStore store, KeyIndex index, MachineLimits limits) {
        this.store = store;
        this.limits = limits;
        metadata = new MachineMetadata(store.userMetadata());
        metadata.requireLevelAtMost(limits.featureLevelMax());
        digest.load(metadata.digestLow(), metadata.digestHigh());
        leases = new LeaseTable(store, metadata, digest);
        members = new MemberTable(store);
        alarms = new AlarmTable(store);
        alarmRules = new AlarmRules(alarms);
        downgrade = new DowngradeTarget(store);
        systemOperations = new SystemOperations(alarms, downgrade);
        sessions = new SessionTable(store, digest);
        space = new KeySpace(store, index, metadata, digest, leases);
        useNewestFormat();
        indexes = new Indexes(store, space, metadata, digest, limits);
        authTable = new AuthTable(store, digest);
        tokens = new TokenTable(authTable);
        authorizer = new Authorizer(authTable, new LeaseTable(store, metadata, digest));
        auth = new AuthOperations(authTable, tokens, space);
        operations = new Operations(space, leases, counts);
        leaseOperations = new LeaseOperations(leases, space, operations, counts);
        sortBudget = new SortBudget(limits.sortedRowsMax());
        // A transaction's reply is stored, so it must not depend on other reads on this member.
        SortBudget txnSortBudget = new SortBudget(limits.sortedRowsMax());
        txn = new Txn(space, leases, operations, new RangeScan(space, limits, txnSortBudget));
        compactor = new Compactor(space, metadata);
        removals = new RemovalCount(space, leases);
        lookups = new LookupCount(space);
        requestCheck = new RequestCheck(limits, KeyDescriptor.keyLengthMax(store.keyLengthMax()), leases);
    }

    /** The feature level of the state in a store; throws UnsupportedVersionException if this build cannot read it. */
    public static int featureLevel(PageStore state) {
        return new MachineMetadata(state.userMetadata()).featureLevel();
    }

    /** Has a store that is being filled write the newest page format that its feature level allows. */
    public static void useFormatOf(int featureLevel, PageStore store) {
        if (featureLevel >= FeatureLevel.VALUE_EXTENTS) {
            VersionSummary.useExtents(store);
        }
    }

    @Override
    public int featureLevel() {
        return metadata.featureLevel();
    }

    @Override
    public AuthTable auth() {
        return authTable;
    }

    @Override
    public Indexes indexes() {
        return indexes;
    }

    @Override
    public TokenTable tokens() {
        return tokens;
    }

    @Override
    public Authorizer authorizer() {
        return authorizer;
    }

    @Override
    public long appliedIndex() {
        return metadata.appliedIndex();
    }

    @Override
    public OperationCounts counts() {
        return counts;
    }

    @Override
    public long appliedTerm() {
        return metadata.appliedTerm();
    }

    @Override
    public long revision() {
        return metadata.revision();
    }

    @Override
    public long compactRevision() {
        return metadata.compactRevision();
    }

    @Override
    public boolean isPhysicallyCompacted(long revision) {
        return compactor.isSwept(revision);
    }

    @Override
    public RecentCompactions recentCompactions() {
        return compactor.recent();
    }

    @Override
    public void listener(ChangeListener listener) {
        space.listener(listener);
    }

    /** Sets the hook that is called repeatedly during a long apply. */
    public void yieldHook(YieldHook value) {
        yieldHook = value;
        operations.yieldHook(value);
        auth.yieldHook(value);
        tokens.yieldHook(value);
    }

    @Override
    public HistoryReader history() {
        return new HistoryReader(space);
    }

    @Override
    public long keyCount() {
        return space.keys.countedEntries();
    }

    @Override
    public long digestLow() {
        return metadata.digestLow() + systemDigestLow();
    }

    @Override
    public long digestHigh() {
        return metadata.digestHigh() + systemDigestHigh();
    }

    /** The part of the digest that is recomputed whenever it changes. */
    long systemDigestLow() {
        return members.digestLow() + alarms.digestLow() + downgrade.digest() + featureLevel() - FeatureLevel.BASE;
    }

    long systemDigestHigh() {
        return members.digestHigh() + alarms.digestHigh() + downgrade.digest();
    }

    @Override
    public long leaseCount() {
        return leases.count();
    }

    @Override
    public long sessionCount() {
        return sessions.count();
    }

    @Override
    public long leaseTtl(long leaseId) {
        return leases.ttl(leaseId);
    }

    @Override
    public void forEachLease(LeaseVisitor visitor) {
        leases.visit(0, Integer.MAX_VALUE, visitor);
    }

    @Override
    public int visitLeases(long fromId, int limit, LeaseVisitor visitor) {
        return leases.visit(fromId, limit, visitor);
    }

    @Override
    public boolean findLease(long leaseId, LeaseRecord into) {
        return leases.find(leaseId, into);
    }

    @Override
    public void leaseObserver(LeaseObserver observer) {
        leaseOperations.observer(observer);
    }

    /** Marks the state in a store as installed from another member's snapshot. */
    public static void markInstalled(PageStore received) {
        new MachineMetadata(received.userMetadata()).installed();
    }

    @Override
    public long installedIndex() {
        return metadata.installedIndex();
    }

    @Override
    public MemberTable members() {
        return members;
    }

    @Override
    public AlarmTable alarms() {
        return alarms;
    }

    @Override
    public DowngradeTarget downgrade() {
        return downgrade;
    }

    @Override
    public ApiError validate(DirectBuffer request, int offset, int length) {
        RequestType type = RequestType.of(request, offset);
        return type == null ? ApiError.UNIMPLEMENTED : requestCheck.check(type.validator(), request, offset, length);
    }

    @Override
    public ApiError alarmRefusal(DirectBuffer request, int offset, int length) {
        return alarmRules.refusal(request, offset, length);
    }

    @Override
    public long removalCount(DirectBuffer request, int offset, int length) {
        return removals.of(request, offset, length);
    }

    @Override
    public long lookupCount(DirectBuffer request, int offset, int length) {
        return lookups.of(request, offset, length);
    }

    @Override
    public int readAhead(int count) {
        return store.pageCache().readAhead(count);
    }

    @Override
    public void prefetch(byte entryType, DirectBuffer buffer, int offset, int length) {
        EntryLevel.require(entryType, buffer, offset, length, limits.featureLevelMax());
        if (entryType == COMMAND || entryType == PrincipalEntry.TYPE) {
            space.prefetcher.forPuts(buffer, offset, PrincipalEntry.requestLength(entryType, buffer, offset, length));
        }
    }

    @Override
    public boolean carriesChecksum(byte entryType, DirectBuffer buffer, int offset, int length) {
        return length >= Crc32cAlgebra.WORTHWHILE_LENGTH
                && entryType == COMMAND
                && MessageSequence.measure(buffer, offset, offset + length) == length
                && sequence.wrap(buffer, offset, length).next()
                && sequence.templateId() == PutRequestDecoder.TEMPLATE_ID
                && operations.carriesChecksum(sequence, length);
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
        if (logIndex != metadata.appliedIndex() + 1) {
            throw new IllegalStateException(
                    "cannot apply entry " + logIndex + " at applied index " + metadata.appliedIndex());
        }
        EntryLevel.require(entryType, buffer, offset, length, limits.featureLevelMax());
        if (entryType == COMMAND || entryType == PrincipalEntry.TYPE) {
            RequestType type = RequestType.of(buffer, offset);
            Principal principal =
                    entryType == COMMAND ? impliedPrincipal(type) : principals.principal(buffer, offset, length);
            int requestLength = PrincipalEntry.requestLength(entryType, buffer, offset, length);
            sequence.wrap(buffer, offset, requestLength).next();
            space.onEntry(buffer, offset, length, entryCrc);
            applyCommand(type, principal, logIndex, term, requestLength, reply);
        } else if (entryType == MEMBERSHIP) {
            members.apply(buffer, offset, length);
        }
        metadata.applied(logIndex, term);
    }

    @Override
    public SlicedRead read(DirectBuffer buffer, int offset, int length, int sliceBytes, ReplyEncoder reply) {
        return read(Principal.ANONYMOUS, buffer, offset, length, sliceBytes, reply);
    }

    @Override
    public SlicedRead read(
            Principal principal, DirectBuffer buffer, int offset, int length, int sliceBytes, ReplyEncoder reply) {
        sequence.wrap(buffer, offset, length);
        sequence.next();
        reply.lengthMax(limits.replyLengthMax());
        switch (RequestType.of(sequence.templateId())) {
            case RANGE -> {
                return readRange(sliceBytes, reply);
            }
            case TXN -> executeTxn(offset, length, YieldHook.NONE, reply);
            case LEASE_TIME_TO_LIVE -> leaseOperations.readTimeToLive(sequence, -1, reply);
            case LEASE_LEASES -> {
                LongPredicate isPermitted = leaseId -> authorizer.mayListLease(principal, leaseId);
                SlicedRead scan = leaseOperations.readAll(sequence, isPermitted, sortBudget, limits.scanRowsPerSlice());
                return begin(scan, sliceBytes, reply);
            }
            case SELECT -> {
                SlicedRead scan = indexes.queries().open(sequence, reply);
                return scan == null ? null : begin(scan, sliceBytes, reply);
            }
            case INDEX_LIST -> indexes.operations().list(correlationId(), reply);
            case AUTH_READ -> auth.read(sequence, reply);
            case ALARM -> systemOperations.alarm(sequence, space.revision(), reply);
            case ACCESS_CHECK ->
                reply.auth(correlationId(), space.revision(), authTable.revision(), authTable.isEnabled(), 0);
            default -> throw new IllegalArgumentException("not a read: " + sequence.templateId());
        }
        return null;
    }

    @Override
    public int readTimeToLive(DirectBuffer buffer, int offset, int length, long secondsLeft, ReplyEncoder reply) {
        sequence.wrap(buffer, offset, length);
        sequence.next();
        reply.lengthMax(limits.replyLengthMax());
        return leaseOperations.readTimeToLive(sequence, secondsLeft, reply);
    }

    /** Removes some compacted versions. Returns the work done, 0 when there is none. */
    public int doBackgroundWork(int budget) {
        return doBackgroundWork(budget, false);
    }

    /** Likewise; while space is short, no compacted version is left for later. */
    public int doBackgroundWork(int budget, boolean isSpaceShort) {
        return compactor.sweep(budget, oldestScanRevision(), isSpaceShort);
    }

    /** Has the background work remove all compacted versions from this member, as a physical compaction does. */
    public void purgeCompacted() {
        compactor.purge();
    }

    /** Bytes of the compacted versions that wait until their leaves are worth copying. */
    public long compactedBytes() {
        return metadata.compactedBytes();
    }

    /** Bytes of the versions that were added since this state was opened. */
    public long appendedBytes() {
        return space.appendedBytes();
    }

    /** Whether compacted versions are waiting for removal and may be removed now. */
    public boolean isCompacting() {
        return compactor.hasWork(oldestScanRevision());
    }

    KeySpace space() {
        return space;
    }

    LeaseTable leases() {
        return leases;
    }

    SessionTable sessions() {
        return sessions;
    }

    PageStore store() {
        return store;
    }

    private void release(RangeScan scan) {
        openScans.remove(scan);
        if (spareScans.size() < SPARE_SCANS_MAX) {
            spareScans.add(scan);
        }
    }

    /** No client can propose an internal request type. Any other plain command was admitted without credentials. */
    private static Principal impliedPrincipal(RequestType type) {
        return type.permission() == Permission.INTERNAL ? Principal.INTERNAL : Principal.ANONYMOUS;
    }

    private void applyCommand(
            RequestType type, Principal principal, long logIndex, long term, int length, ReplyEncoder reply) {
        if (reply != null) {
            reply.lengthMax(limits.replyLengthMax());
        }
        space.begin();
        // A denial is not remembered by the session: the client retries the same sequence with a new token.
        ApiError denial = authorizer.check(principal, type, sequence.buffer(), sequence.messageOffset(), length);
        if (denial != null) {
            fail(denial, correlationId(), reply);
        } else if (!SessionTable.concerns(type, sequence)) {
            execute(type, principal, logIndex, term, length, reply);
        } else if (mayUseSession(principal, SessionTable.sessionId(sequence))) {
            executeOnce(type, principal, logIndex, term, length, reply);
        } else {
            fail(ApiError.SESSION_NOT_FOUND, correlationId(), reply);
        }
        space.end();
    }

    /** A session's stored replies may hold values, so it is unknown to every user but its owner. */
    private boolean mayUseSession(Principal principal, long sessionId) {
        return !authTable.isEnabled() || sessions.owner(sessionId).equals(principal.user());
    }

    /** Applies a write and stores its reply, or replays the stored reply if the write is a retry. */
    private void executeOnce(
            RequestType type, Principal principal, long logIndex, long term, int length, ReplyEncoder reply) {
        long correlationId = correlationId();
        switch (sessions.look(sequence)) {
            case NEW -> {
                ReplyEncoder answer = reply;
                if (reply == null) { // all members remember the reply
                    answer = unsent;
                    answer.reset();
                    answer.lengthMax(limits.replyLengthMax());
                }
                execute(type, principal, logIndex, term, length, answer);
                sessions.remember(logIndex, answer);
            }
            case REPEATED -> {
                if (reply != null) {
                    sessions.replay(correlationId, space.revision(), reply);
                }
            }
            case OVERTAKEN -> fail(ApiError.SEQUENCE_OVERTAKEN, correlationId, reply);
            case UNKNOWN_SESSION -> fail(ApiError.SESSION_NOT_FOUND, correlationId, reply);
        }
    }

    private void execute(
            RequestType type, Principal principal, long logIndex, long term, int length, ReplyEncoder reply) {
        ApiError refusal = alarmRules.refusal(sequence.buffer(), sequence.messageOffset(), length);
        if (refusal != null) {
            refuse(refusal, reply);
            return;
        }
        switch (type) {
            case PUT -> executePut(reply);
            case DELETE_RANGE -> operations.deleteRange(sequence, reply, false);
            case TXN -> {
                executeTxn(sequence.messageOffset(), length, yieldHook, reply);
                return;
            }
            case COMPACT -> executeCompact(reply);
            case LEASE_GRANT -> leaseOperations.grant(sequence, logIndex, reply);
            case LEASE_REVOKE -> leaseOperations.revoke(sequence, reply);
            case LEASE_EXPIRE -> leaseOperations.expire(sequence, term);
            case LEASE_CHECKPOINT -> leaseOperations.checkpoint(sequence, logIndex, term);
            case AUTH_CHANGE -> auth.change(sequence, featureLevel() >= FeatureLevel.AUTH, reply);
            case TOKEN -> tokens.apply(sequence, logIndex, space.revision(), reply);
            case INDEX_CREATE -> indexes.operations().create(sequence, logIndex, reply);
            case INDEX_DROP -> indexes.operations().drop(sequence, reply);
            case INDEX_BUILD -> indexes.operations().build(sequence);
            case INDEX_PURGE -> indexes.operations().purge(sequence);
            case FEATURE_LEVEL -> raiseFeatureLevel();
            case OPEN_SESSION -> executeOpenSession(principal, logIndex, reply);
            case CLOSE_SESSION -> executeCloseSession(principal, reply);
            case ALARM -> systemOperations.alarm(sequence, space.revision(), reply);
            case DOWNGRADE -> systemOperations.downgrade(sequence, limits.clusterVersion(), space.revision(), reply);
            case RANGE,
                    SELECT,
                    CANCEL,
                    LEASE_KEEP_ALIVE,
                    LEASE_TIME_TO_LIVE,
                    LEASE_LEASES,
                    WATCH_CREATE,
                    SELECT_WATCH,
                    WATCH_CANCEL,
                    WATCH_PROGRESS,
                    AUTH_READ,
                    AUTHENTICATE,
                    ACCESS_CHECK,
                    MEMBER_LIST,
                    MEMBER_CHANGE,
                    MOVE_LEADER,
                    STATUS,
                    METRICS,
                    DIAGNOSTICS,
                    SNAPSHOT,
                    HASH_KV,
                    DEFRAGMENT,
                    INDEX_LIST -> throw new IllegalStateException(type + " is not a command of the log");
        }
        if (reply != null) {
            reply.finish(correlationId(), space.revision());
        }
    }

    private void raiseFeatureLevel() {
        FeatureLevelRequestDecoder request = new FeatureLevelRequestDecoder()
                .wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        metadata.featureLevel(Math.max(featureLevel(), request.level()));
        useNewestFormat();
    }

    private void useNewestFormat() {
        if (featureLevel() >= FeatureLevel.VALUE_EXTENTS) {
            space.useExtents();
        }
    }

    private void refuse(ApiError error, ReplyEncoder reply) {
        if (sequence.templateId() == LeaseExpireRequestDecoder.TEMPLATE_ID) {
            leaseOperations.refuseExpiry(sequence);
        } else {
            fail(error, correlationId(), reply);
        }
    }

    private void executePut(ReplyEncoder reply) {
        ApiError error = operations.checkPut(sequence);
        if (error == null) {
            operations.put(sequence, reply, false);
        } else {
            fail(error, correlationId(), reply);
        }
    }

    private void executeTxn(int offset, int length, YieldHook hook, ReplyEncoder reply) {
        ApiError error = txn.prepare(sequence.buffer(), offset, length, hook);
        if (error == null) {
            txn.execute(offset, reply);
            counts.txns++;
        } else {
            fail(error, txn.correlationId(), reply);
        }
        if (reply != null) {
            reply.finish(txn.correlationId(), space.revision());
        }
    }

    private void executeCompact(ReplyEncoder reply) {
        compact.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        ApiError error = compactor.compact(compact.revision());
        if (error != null) {
            fail(error, compact.correlationId(), reply);
            return;
        }
        if (compact.flags().physical()) {
            compactor.purge();
        }
        if (reply != null) {
            reply.compact(compact.correlationId(), space.revision());
        }
    }

    private void executeOpenSession(Principal principal, long logIndex, ReplyEncoder reply) {
        openSession.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long sessionId = sessions.open(openSession.nonce(), logIndex, limits.sessionsMax());
        if (authTable.isEnabled() && principal.isUser()) {
            sessions.owner(sessionId, principal.user());
        }
        if (reply != null) {
            reply.openSession(openSession.correlationId(), space.revision(), sessionId, SessionDescriptor.SLOT_COUNT);
        }
    }

    private void executeCloseSession(Principal principal, ReplyEncoder reply) {
        closeSession.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long sessionId = closeSession.closedSessionId();
        if (!mayUseSession(principal, sessionId) || !sessions.close(sessionId)) {
            fail(ApiError.SESSION_NOT_FOUND, closeSession.correlationId(), reply);
        } else if (reply != null) {
            reply.closeSession(closeSession.correlationId(), space.revision());
        }
    }

    private SlicedRead readRange(int sliceBytes, ReplyEncoder reply) {
        pointQuery.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        if (pointQuery.range().isSingleKey()) {
            readPoint(reply);
            return null;
        }
        RangeScan scan = spareScans.isEmpty()
                ? new RangeScan(space, limits, sortBudget)
                : spareScans.remove(spareScans.size() - 1);
        scan.query().wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        scan.onClose(takeBack);
        openScans.add(scan);
        ApiError error = scan.open();
        if (error != null) {
            fail(error, scan.correlationId(), reply);
            scan.close();
            return null;
        }
        return begin(scan, sliceBytes, reply);
    }

    /** Makes the first slice; null if that was all. */
    private static SlicedRead begin(SlicedRead read, int sliceBytes, ReplyEncoder reply) {
        if (read.next(reply, sliceBytes)) {
            return read;
        }
        read.close();
        return null;
    }

    private void readPoint(ReplyEncoder reply) {
        RangeQuery query = pointQuery;
        long newest = space.revision();
        long revision = query.revision <= 0 ? newest : query.revision;
        if (revision > newest || revision < space.compactRevision()) {
            ApiError error = revision > newest ? ApiError.FUTURE_REVISION : ApiError.COMPACTED;
            fail(error, query.correlationId, reply);
            return;
        }
        KeyRange key = query.range();
        int at = reply.beginRange(query.correlationId, newest, false);
        boolean found = space.findAt(key.buffer(), key.keyOffset(), key.keyLength(), revision, record, content);
        boolean wanted = found && !query.countOnly && query.accepts(record.modRevision, record.createRevision);
        if (wanted && query.keysOnly) {
            reply.keyOnly(
                    key.buffer(),
                    key.keyOffset(),
                    key.keyLength(),
                    record.createRevision,
                    record.modRevision,
                    record.version,
                    query.omitsLease() ? 0 : record.lease);
        } else if (wanted) {
            reply.keyValue(space.content(record.modRevision, record.modSubRevision, content), record.modRevision);
        }
        reply.endRange(at, wanted ? 1 : 0, found ? 1 : 0, false, false);
    }

    private void fail(ApiError error, long correlationId, ReplyEncoder reply) {
        if (reply != null) {
            reply.error(error, correlationId, space.revision());
        }
    }

    /** The first field of every request. */
    private long correlationId() {
        return sequence.buffer().getLong(sequence.bodyOffset(), PutRequestDecoder.BYTE_ORDER);
    }

    @Override
    public void historyHold(LongSupplier oldestWanted) {
        historyHold = oldestWanted;
    }

    @Override
    public long historyBegin() {
        return space.historyBegin();
    }

    private long oldestScanRevision() {
        long oldest = Math.min(historyHold.getAsLong(), indexes.queries().oldestRevision());
        for (int i = 0; i < openScans.size(); i++) {
            oldest = Math.min(oldest, openScans.get(i).revision());
        }
        return oldest;
    }
}
