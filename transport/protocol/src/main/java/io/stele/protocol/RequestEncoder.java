package io.stele.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestEncoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestEncoder;
import io.stele.protocol.codec.AuthenticateRequestEncoder;
import io.stele.protocol.codec.CloseSessionRequestEncoder;
import io.stele.protocol.codec.CompactRequestEncoder;
import io.stele.protocol.codec.CompareEncoder;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.DefragmentRequestEncoder;
import io.stele.protocol.codec.DeleteRangeRequestEncoder;
import io.stele.protocol.codec.DiagnosticsRequestEncoder;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.codec.DowngradeRequestEncoder;
import io.stele.protocol.codec.HashKvRequestEncoder;
import io.stele.protocol.codec.IndexCreateRequestEncoder;
import io.stele.protocol.codec.IndexDropRequestEncoder;
import io.stele.protocol.codec.LabelFormat;
import io.stele.protocol.codec.LeaseGrantRequestEncoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestEncoder;
import io.stele.protocol.codec.LeaseLeasesRequestEncoder;
import io.stele.protocol.codec.LeaseRevokeRequestEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestEncoder;
import io.stele.protocol.codec.MemberChangeRequestEncoder;
import io.stele.protocol.codec.MemberListRequestEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.MetricsRequestEncoder;
import io.stele.protocol.codec.MoveLeaderRequestEncoder;
import io.stele.protocol.codec.NoOperationEncoder;
import io.stele.protocol.codec.OpenSessionRequestEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.PutRequestEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.protocol.codec.SelectWatchRequestEncoder;
import io.stele.protocol.codec.SnapshotRequestEncoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.StatusRequestEncoder;
import io.stele.protocol.codec.TxnRequestEncoder;
import io.stele.protocol.codec.WatchCancelRequestEncoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.protocol.codec.WatchFlagsEncoder;
import io.stele.protocol.codec.WatchProgressRequestEncoder;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes native requests, with correlation ID 0 and no session. A subclass translates its own request types.
 *
 * <p>A request of one message replaces the buffer's content. The methods named {@code append...} add one message of an
 * operation or a transaction, without its keys and values: these follow, in the schema's order.
 *
 * @param <R> the form in which the subclass hands out a complete request
 */
public abstract class RequestEncoder<R> {
    protected static final byte[] NO_BYTES = {};
    protected static final int LENGTH_LENGTH = PutRequestEncoder.keyHeaderLength();

    protected final MessageHeaderEncoder header = new MessageHeaderEncoder();
    protected MutableDirectBuffer buffer;
    protected int limit;

    private final PutRequestEncoder put = new PutRequestEncoder();
    private final RangeRequestEncoder range = new RangeRequestEncoder();
    private final DeleteRangeRequestEncoder delete = new DeleteRangeRequestEncoder();
    private final TxnRequestEncoder txn = new TxnRequestEncoder();
    private final CompareEncoder compare = new CompareEncoder();

    /** The buffer must grow by itself. */
    protected RequestEncoder(MutableDirectBuffer buffer) {
        this.buffer = buffer;
    }

    /** Returns the request that the buffer holds. */
    protected abstract R request();

    public final MutableDirectBuffer buffer() {
        return buffer;
    }

    public final int length() {
        return limit;
    }

    protected final R end(int length) {
        limit = length;
        return request();
    }

    protected final byte[] copy() {
        byte[] bytes = new byte[limit];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    public final R compact(long revision, boolean physical) {
        var encoder = new CompactRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).revision(revision);
        encoder.flags().clear().physical(physical);
        return end(encoder.limit());
    }

    public final R openSession(long nonce) {
        var encoder = new OpenSessionRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).nonce(nonce);
        return end(encoder.limit());
    }

    public final R closeSession(long sessionId) {
        var encoder = new CloseSessionRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).closedSessionId(sessionId);
        return end(encoder.limit());
    }

    public final R memberChange(
            MemberOperation operation, long memberId, List<String> peerUrls, List<String> clientUrls) {
        var encoder = new MemberChangeRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).memberId(memberId).operation(operation);
        encoder.name("").peerUrls(String.join(",", peerUrls)).clientUrls(String.join(",", clientUrls));
        return end(encoder.limit());
    }

    public final R status() {
        var encoder = new StatusRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0);
        return end(encoder.limit());
    }

    public final R metrics() {
        var encoder = new MetricsRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0);
        return end(encoder.limit());
    }

    public final R diagnostics() {
        var encoder = new DiagnosticsRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0);
        return end(encoder.limit());
    }

    public final R defragment() {
        var encoder = new DefragmentRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0);
        return end(encoder.limit());
    }

    public final R authenticate(String name, String password) {
        var encoder = new AuthenticateRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).name(name).password(password);
        return end(encoder.limit());
    }

    public final R snapshot() {
        var encoder = new SnapshotRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0);
        return end(encoder.limit());
    }

    public final R alarm(AlarmAction action, long memberId, int alarm) {
        var encoder = new AlarmRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).memberId(memberId);
        encoder.action(action).alarm((short) alarm).cause((short) 0);
        return end(encoder.limit());
    }

    public final R downgrade(DowngradeAction action, String targetVersion) {
        var encoder = new DowngradeRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).action(action);
        encoder.targetVersion(targetVersion);
        return end(encoder.limit());
    }

    public final R hashKv(long revision) {
        var encoder = new HashKvRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).atRevision(revision);
        return end(encoder.limit());
    }

    public final R leaseGrant(long leaseId, long ttl) {
        var encoder = new LeaseGrantRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).leaseId(leaseId).ttl(ttl);
        return end(encoder.limit());
    }

    public final R leaseRevoke(long leaseId) {
        var encoder = new LeaseRevokeRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).leaseId(leaseId);
        return end(encoder.limit());
    }

    public final R leaseTimeToLive(long leaseId, boolean keys) {
        var encoder = new LeaseTimeToLiveRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).leaseId(leaseId);
        encoder.flags().clear().keys(keys);
        return end(encoder.limit());
    }

    public final R leaseKeepAlive(long leaseId) {
        var encoder = new LeaseKeepAliveRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).leaseId(leaseId);
        return end(encoder.limit());
    }

    public final R leases() {
        var encoder = new LeaseLeasesRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0);
        return end(encoder.limit());
    }

    public final R memberList(boolean linearizable) {
        var encoder = new MemberListRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).linearizable((short) (linearizable ? 1 : 0));
        return end(encoder.limit());
    }

    public final R moveLeader(long targetId) {
        var encoder = new MoveLeaderRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).targetId(targetId);
        return end(encoder.limit());
    }

    public final R createIndex(String name, byte[] prefix, LabelFormat format, String labelsPointer) {
        var encoder = new IndexCreateRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).format(format);
        return end(encoder.name(name)
                .putPrefix(prefix, 0, prefix.length)
                .labelsPointer(labelsPointer)
                .limit());
    }

    public final R dropIndex(String name) {
        var encoder = new IndexDropRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(encoder.correlationId(0).sessionId(0).sequence(0).name(name).limit());
    }

    public final R cancelWatch(long watchId) {
        var encoder = new WatchCancelRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(encoder.correlationId(0).watchId(watchId).limit());
    }
    /** Requests the progress of these watches, or of all on the connection if none is named. */
    public final R progressOf(List<Long> watchIds) {
        ByteBuffer ids = ByteBuffer.allocate(watchIds.size() * Long.BYTES).order(LITTLE_ENDIAN);
        watchIds.forEach(ids::putLong);
        var encoder = new WatchProgressRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(encoder.correlationId(0)
                .putWatchIds(ids.array(), 0, ids.capacity())
                .limit());
    }
    /** Replaces the buffer's content, and returns the flags to set. The key, the range end and any selector follow. */
    protected final WatchFlagsEncoder beginWatch(long watchId, long startRevision, boolean hasSelector) {
        if (hasSelector) {
            var encoder = new SelectWatchRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
            limit = encoder.correlationId(0)
                    .watchId(watchId)
                    .startRevision(startRevision)
                    .limit();
            return encoder.flags().clear();
        }
        var encoder = new WatchCreateRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        limit = encoder.correlationId(0)
                .watchId(watchId)
                .startRevision(startRevision)
                .limit();
        return encoder.flags().clear();
    }
    /** Replaces the buffer's content. The key and the range end follow. */
    protected final void beginAuthChange(
            AuthChange change,
            PermissionType permission,
            boolean noPassword,
            String name,
            String role,
            String passwordHash) {
        var encoder = new AuthChangeRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).sessionId(0).sequence(0).change(change).permission(permission);
        encoder.flags().clear().noPassword(noPassword);
        limit = encoder.limit();
        append(name.getBytes(UTF_8), role.getBytes(UTF_8));
        byte[] hash = passwordHash.getBytes(UTF_8);
        append(hash, 0, hash.length);
    }

    /** The key and the value follow. */
    protected final void appendPut(long lease, boolean previous, boolean ignoreValue, boolean ignoreLease) {
        put.wrapAndApplyHeader(buffer, limit, header);
        put.correlationId(0).sessionId(0).sequence(0).lease(lease);
        put.flags().clear().previous(previous).ignoreValue(ignoreValue).ignoreLease(ignoreLease);
        limit = put.limit();
    }

    /** The key and the range end follow. Before them, the caller may set bounds and an order on the result. */
    protected final RangeRequestEncoder appendRange(
            long revision, long pairLimit, boolean keysOnly, boolean countOnly, boolean serializable) {
        range.wrapAndApplyHeader(buffer, limit, header);
        range.correlationId(0).revision(revision).pairLimit(pairLimit);
        range.minModRevision(0).maxModRevision(0).minCreateRevision(0).maxCreateRevision(0);
        range.sortOrder(SortOrder.NONE).sortTarget(SortTarget.KEY);
        range.flags().clear().keysOnly(keysOnly).countOnly(countOnly).serializable(serializable);
        limit = range.limit();
        return range;
    }

    /** The key and the range end follow. */
    protected final void appendDelete(boolean previous) {
        delete.wrapAndApplyHeader(buffer, limit, header);
        delete.correlationId(0).sessionId(0).sequence(0).flags().clear().previous(previous);
        limit = delete.limit();
    }

    /** The comparisons and the operations of both branches follow. */
    protected final void appendTxn(int compareCount, int successCount, int failureCount) {
        txn.wrapAndApplyHeader(buffer, limit, header);
        txn.correlationId(0).sessionId(0).sequence(0).flags().clear();
        txn.compareCount(compareCount).successCount(successCount).failureCount(failureCount);
        limit = txn.limit();
    }

    /** The key, the range end and the value follow. */
    protected final CompareEncoder appendCompare(CompareTarget target, CompareResult result, long number) {
        compare.wrapAndApplyHeader(buffer, limit, header);
        limit = compare.number(number).result(result).target(target).limit();
        return compare;
    }

    protected final void appendNoOperation() {
        limit = new NoOperationEncoder()
                .wrapAndApplyHeader(buffer, limit, header)
                .correlationId(0)
                .limit();
    }

    protected final void append(byte[] first, byte[] second) {
        append(first, 0, first.length);
        append(second, 0, second.length);
    }

    protected final void append(byte[] bytes, int offset, int length) {
        buffer.putInt(limit, length, LITTLE_ENDIAN);
        buffer.putBytes(limit + LENGTH_LENGTH, bytes, offset, length);
        limit += LENGTH_LENGTH + length;
    }

    /** Sets the correlation ID of the message at this offset. */
    protected final void setCorrelationId(int offset, long correlationId) {
        buffer.putLong(offset + MessageHeaderEncoder.ENCODED_LENGTH, correlationId, LITTLE_ENDIAN);
    }

    /** Numbers the request within a session. All writes have the two fields at the same offsets. */
    protected final void setSequence(long sessionId, long sequence) {
        int body = MessageHeaderEncoder.ENCODED_LENGTH;
        buffer.putLong(body + PutRequestEncoder.sessionIdEncodingOffset(), sessionId, LITTLE_ENDIAN);
        buffer.putLong(body + PutRequestEncoder.sequenceEncodingOffset(), sequence, LITTLE_ENDIAN);
    }
}
