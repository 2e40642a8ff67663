package io.stele.machine.kv;

import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.protocol.CutFrameDescriptor;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmItemEncoder;
import io.stele.protocol.codec.AlarmReplyEncoder;
import io.stele.protocol.codec.AuthNameEncoder;
import io.stele.protocol.codec.AuthPermissionEncoder;
import io.stele.protocol.codec.AuthReplyEncoder;
import io.stele.protocol.codec.AuthenticateReplyEncoder;
import io.stele.protocol.codec.CloseSessionReplyEncoder;
import io.stele.protocol.codec.CompactReplyEncoder;
import io.stele.protocol.codec.ContinuationEncoder;
import io.stele.protocol.codec.DeleteRangeReplyEncoder;
import io.stele.protocol.codec.DowngradeReplyEncoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.FollowReplyEncoder;
import io.stele.protocol.codec.IndexItemEncoder;
import io.stele.protocol.codec.IndexReplyEncoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.LeaseGrantReplyEncoder;
import io.stele.protocol.codec.LeaseItemEncoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyEncoder;
import io.stele.protocol.codec.LeaseLeasesReplyEncoder;
import io.stele.protocol.codec.LeaseRevokeReplyEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.OpenSessionReplyEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.protocol.codec.RangeReplyEncoder;
import io.stele.protocol.codec.ReplyFlagsEncoder;
import io.stele.protocol.codec.SnapshotReplyEncoder;
import io.stele.protocol.codec.TimingsEncoder;
import io.stele.protocol.codec.TxnReplyEncoder;
import io.stele.storage.page.ExtentLoan;
import io.stele.storage.page.ExtentPlace;
import io.stele.storage.page.SharedExtents;
import io.stele.storage.page.layout.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Builds the reply to one request: a sequence of messages in a buffer that grows and is used again. The owner resets
 * it, lets the state machine write, and sends {@link #buffer} up to {@link #length}; a length of 0 is nothing to send.
 *
 * <p>The reply to a write or a transaction takes no further pairs once it is long. It is then {@linkplain #isCut cut}:
 * the owner must not send the buffer, but expand its {@link #outline}.
 */
public final class ReplyEncoder {
    /** One lease of a list of all. */
    public static final int LEASE_ITEM_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + LeaseItemEncoder.BLOCK_LENGTH;

    private static final int FIRST_LENGTH = 64 * 1024;
    /** A buffer that has grown beyond this is released when the next reply starts. */
    private static final int KEPT_LENGTH = 8 * 1024 * 1024;

    /** A list of users or roles is built in one piece, and may have to wait whole for its client. */
    private static final int NAMES_LENGTH_MAX = 20 * 1024 * 1024;

    private static final String TOO_MANY_NAMES = "stele: the list of users or roles exceeds the limit of 20 MiB";

    private static final byte[] NO_BYTES = new byte[0];

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final PutReplyEncoder putReply = new PutReplyEncoder();
    private final RangeReplyEncoder rangeReply = new RangeReplyEncoder();
    private final DeleteRangeReplyEncoder deleteReply = new DeleteRangeReplyEncoder();
    private final TxnReplyEncoder txnReply = new TxnReplyEncoder();
    private final CompactReplyEncoder compactReply = new CompactReplyEncoder();
    private final LeaseGrantReplyEncoder grantReply = new LeaseGrantReplyEncoder();
    private final LeaseRevokeReplyEncoder revokeReply = new LeaseRevokeReplyEncoder();
    private final LeaseTimeToLiveReplyEncoder timeToLiveReply = new LeaseTimeToLiveReplyEncoder();
    private final LeaseLeasesReplyEncoder leasesReply = new LeaseLeasesReplyEncoder();
    private final LeaseKeepAliveReplyEncoder keepAliveReply = new LeaseKeepAliveReplyEncoder();
    private final LeaseItemEncoder leaseItem = new LeaseItemEncoder();
    private final ContinuationEncoder continuation = new ContinuationEncoder();
    private final AuthReplyEncoder authReply = new AuthReplyEncoder();
    private final AuthNameEncoder authName = new AuthNameEncoder();
    private final AuthPermissionEncoder authPermission = new AuthPermissionEncoder();
    private final OpenSessionReplyEncoder openSessionReply = new OpenSessionReplyEncoder();
    private final CloseSessionReplyEncoder closeSessionReply = new CloseSessionReplyEncoder();
    private final TimingsEncoder timings = new TimingsEncoder();
    private final ErrorReplyEncoder errorReply = new ErrorReplyEncoder();
    private final KeyValueEncoder keyValue = new KeyValueEncoder();
    private final EnumMap<ApiError, byte[]> errorTexts = new EnumMap<>(ApiError.class);

    private final ReplyOutline sources = new ReplyOutline();
    private final List<CutValues.Value> longValues = new ArrayList<>();

    private boolean takesLoan;
    /** The values that the buffer lacks; null if it has all. */
    private ExtentLoan loan;

    private MutableDirectBuffer buffer = new ExpandableDirectByteBuffer(FIRST_LENGTH);
    private int position;
    private int wholeLength = Integer.MAX_VALUE;
    private boolean isCut;

    /** Why the reply cannot be built; null if it can. */
    private String failure;

    private ApiError writtenError;

    /** While not null, items are added to this and not written. */
    private ReplyLengths measured;

    private long raftTerm;

    /** Starts a reply. */
    public void reset() {
        if (buffer.capacity() > KEPT_LENGTH) {
            buffer = new ExpandableDirectByteBuffer(FIRST_LENGTH);
        }
        clear();
    }

    private void clear() {
        position = 0;
        isCut = false;
        failure = null;
        writtenError = null;
        measured = null;
        sources.clear();
        longValues.clear();
        takesLoan = false;
        loan = null;
    }

    /** Until the next reset, a range may leave out long values: see {@link #loan}. */
    public void allowLoan() {
        takesLoan = true;
    }

    /** The extents that must be copied into the frame before a client gets it; null if the frame is complete. */
    public ExtentLoan loan() {
        return loan;
    }

    /** The term that replies carry from now on. */
    public void raftTerm(long term) {
        raftTerm = term;
    }

    public List<CutValues.Value> longValues() {
        return longValues;
    }

    public ReplyOutline sources() {
        return sources;
    }

    public MutableDirectBuffer buffer() {
        return buffer;
    }

    /** Bytes written since the last reset. */
    public int length() {
        return position;
    }

    /** Where the time went, in ns, as the last part of the reply; an error has none. */
    public void timings(long queuedNs, long durableNs, long appliedNs, long repliedNs) {
        if (RequestFrame.templateId(buffer, 0) != ErrorReplyEncoder.TEMPLATE_ID) {
            timings.wrapAndApplyHeader(buffer, position, header);
            timings.queuedNs(queuedNs).durableNs(durableNs).appliedNs(appliedNs).repliedNs(repliedNs);
            position = timings.limit();
        }
    }

    /** Replaces the reply so far with an error. */
    public void error(ApiError error, long correlationId, long revision) {
        byte[] text = errorTexts.get(error);
        if (text == null) {
            text = error.text().getBytes(StandardCharsets.UTF_8);
            errorTexts.put(error, text);
        }
        error(error.code(), text, correlationId, revision, !error.leavesOutcomeOpen());
        errorReply
                .flags()
                .more(error == ApiError.OVERLOADED)
                .learner(error.sendsClientAway())
                .succeeded(error == ApiError.FOLLOWS_ETCD);
        writtenError = error;
    }

    /** Whether the reply is this error, without a detail. */
    public boolean is(ApiError error) {
        return writtenError == error;
    }

    /** Replaces the reply so far with an error whose text ends with a detail. */
    public void error(ApiError error, String detail, long correlationId, long revision) {
        byte[] text = error.text(detail).getBytes(StandardCharsets.UTF_8);
        error(error.code(), text, correlationId, revision, !error.leavesOutcomeOpen());
    }

    /** Replaces the reply to a repeated write, whose pairs have left the history, by what is still known. */
    void resultCompacted(long correlationId, long revision, boolean hasChangedKeys, boolean succeeded) {
        error(ApiError.COMPACTED, correlationId, revision);
        errorReply.flags().clear().previous(true).succeeded(succeeded);
        errorReply.flags().applied(hasChangedKeys).notApplied(!hasChangedKeys);
    }

    /** Below feature level 7: reports that a write has run before, but that its session has not stored the reply. */
    public void replyLost(long correlationId, long revision) {
        error(ApiError.REPLY_LOST, correlationId, revision);
        errorReply.flags().clear().applied(true);
    }

    /** Replays a stored reply under a new correlation ID. */
    public void replay(long correlationId, DirectBuffer frame, int offset, int length) {
        buffer.putBytes(0, frame, offset, length);
        address(buffer, correlationId, raftTerm);
        position = length;
    }

    /** Puts a correlation id and a term into a reply: all have them at the same place. */
    public static void address(MutableDirectBuffer frame, long correlationId, long term) {
        int body = MessageHeaderEncoder.ENCODED_LENGTH;
        frame.putLong(body + PutReplyEncoder.correlationIdEncodingOffset(), correlationId, PutReplyEncoder.BYTE_ORDER);
        frame.putLong(body + PutReplyEncoder.raftTermEncodingOffset(), term, PutReplyEncoder.BYTE_ORDER);
    }

    public void openSession(long correlationId, long revision, long sessionId, int slotCount) {
        openSessionReply.wrapAndApplyHeader(buffer, position, header);
        openSessionReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        openSessionReply.sessionId(sessionId).slotCount(slotCount);
        openSessionReply.flags().clear();
        position = openSessionReply.limit();
    }

    public void closeSession(long correlationId, long revision) {
        closeSessionReply.wrapAndApplyHeader(buffer, position, header);
        closeSessionReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        closeSessionReply.flags().clear();
        position = closeSessionReply.limit();
    }

    /** Sets the length from which {@link #takesPair} cuts the reply. */
    public void wholeLength(int length) {
        wholeLength = length;
    }

    /** Whether a reply that is built in one piece may get another pair. If not, it is cut from now on. */
    public boolean takesPair() {
        isCut |= position >= wholeLength;
        return !isCut;
    }

    /** Whether {@link CutValues} would shorten the frame, for a client that has room for about this length. */
    public boolean hasValuesBeyond(int frameLength) {
        return loan == null
                && !longValues.isEmpty()
                && longValues.get(longValues.size() - 1).isBeyond(frameLength);
    }

    /** Says that the reply was built without its pairs. */
    public void cut() {
        isCut = true;
    }

    /** Whether pairs were left out. */
    public boolean isCut() {
        return isCut;
    }

    /** Whether {@link #outline} can stand for this reply: it is cut, or has pairs that the history has too. */
    public boolean hasOutline() {
        return isCut || !sources.isEmpty();
    }

    /** The reply as a {@link ReplyOutline}. */
    public DirectBuffer outline() {
        return sources.merge(buffer, position);
    }

    /** Has the items that follow measured and not written, until the next reset; null ends that. */
    public void measure(ReplyLengths into) {
        measured = into;
    }

    /** Null unless items are being measured. */
    public ReplyLengths measured() {
        return measured;
    }

    /** Whether the reply cannot be built, so that nothing more need be written. */
    public boolean isAbandoned() {
        return failure != null;
    }

    /** Abandons this reply: {@link #finish} will report an error with this text. */
    public void abandon(String text) {
        failure = text;
        isCut = true;
    }

    /** Replaces an abandoned reply by its error. */
    public void finish(long correlationId, long revision) {
        if (failure != null) {
            exhausted(failure, correlationId, revision);
        }
    }

    /** Replaces the reply so far with an error which says that the request was applied, but hit a limit. */
    public void exhausted(String text, long correlationId, long revision) {
        error(ErrorCode.RESOURCE_EXHAUSTED, text.getBytes(StandardCharsets.UTF_8), correlationId, revision, false);
        errorReply.flags().clear().applied(true);
    }

    /** Appends encoded messages. */
    public void append(DirectBuffer messages, int offset, int length) {
        buffer.putBytes(position, messages, offset, length);
        position += length;
    }

    /** Sets whether more frames follow the one in the buffer. */
    public void partial(boolean value) {
        int at = MessageHeaderEncoder.ENCODED_LENGTH + PutReplyEncoder.flagsEncodingOffset();
        buffer.putByte(at, ReplyFlagsEncoder.partial(buffer.getByte(at), value));
    }

    /** One piece of a snapshot; {@code remainingBytes} is 0 for the last. */
    public void snapshot(long correlationId, long revision, long remainingBytes, Slice piece) {
        SnapshotReplyEncoder encoder = new SnapshotReplyEncoder().wrapAndApplyHeader(buffer, position, header);
        encoder.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        encoder.remainingBytes(remainingBytes).flags().clear().partial(remainingBytes > 0);
        position =
                encoder.putData(piece.buffer(), piece.offset(), piece.length()).limit();
    }

    public void error(ErrorCode code, byte[] text, long correlationId, long revision, boolean notApplied) {
        clear();
        errorReply.wrapAndApplyHeader(buffer, 0, header);
        errorReply
                .correlationId(correlationId)
                .revision(revision)
                .raftTerm(raftTerm)
                .code(code);
        errorReply.flags().clear().notApplied(notApplied);
        errorReply.putText(text, 0, text.length);
        position = errorReply.limit();
    }

    /** Returns where the message starts, for {@link #previous}. */
    public int put(long correlationId, long revision, boolean nested) {
        int at = position;
        putReply.wrapAndApplyHeader(buffer, at, header);
        putReply.correlationId(correlationId).revision(revision).raftTerm(nested ? 0 : raftTerm);
        putReply.flags().clear();
        position = putReply.limit();
        return at;
    }

    /** Marks that the previous key-value pair follows. */
    void previous(int at) {
        putReply.wrap(buffer, at + MessageHeaderEncoder.ENCODED_LENGTH);
        putReply.flags().clear().previous(true);
    }

    public int beginRange(long correlationId, long revision, boolean nested) {
        int at = position;
        rangeReply.wrapAndApplyHeader(buffer, at, header);
        rangeReply.correlationId(correlationId).revision(revision).raftTerm(nested ? 0 : raftTerm);
        rangeReply.kvCount(0).count(0);
        rangeReply.flags().clear();
        position = rangeReply.limit();
        return at;
    }

    public void endRange(int at, long kvCount, long count, boolean more, boolean partial) {
        rangeReply.wrap(buffer, at + MessageHeaderEncoder.ENCODED_LENGTH);
        rangeReply.kvCount(kvCount).count(count);
        rangeReply.flags().clear().more(more).partial(partial);
    }

    /** Discards the messages from this one on. */
    public void cancel(int at) {
        position = at;
        while (!longValues.isEmpty() && longValues.get(longValues.size() - 1).pairOffset() >= at) {
            longValues.remove(longValues.size() - 1);
        }
    }

    int beginDeleteRange(long correlationId, boolean nested) {
        int at = position;
        deleteReply.wrapAndApplyHeader(buffer, at, header);
        deleteReply.correlationId(correlationId).raftTerm(nested ? 0 : raftTerm);
        deleteReply.revision(0).kvCount(0).deleted(0);
        deleteReply.flags().clear();
        position = deleteReply.limit();
        return at;
    }

    void endDeleteRange(int at, long revision, long kvCount, long deleted) {
        deleteReply.wrap(buffer, at + MessageHeaderEncoder.ENCODED_LENGTH);
        deleteReply.revision(revision).kvCount(kvCount).deleted(deleted);
    }

    public int beginTxn(long correlationId, boolean nested, boolean succeeded, long replyCount) {
        int at = position;
        txnReply.wrapAndApplyHeader(buffer, at, header);
        txnReply.correlationId(correlationId).revision(0).raftTerm(nested ? 0 : raftTerm);
        txnReply.replyCount(replyCount);
        txnReply.flags().clear().succeeded(succeeded);
        position = txnReply.limit();
        return at;
    }

    public void endTxn(int at, long revision) {
        txnReply.wrap(buffer, at + MessageHeaderEncoder.ENCODED_LENGTH);
        txnReply.revision(revision);
    }

    public void compact(long correlationId, long revision) {
        compactReply.wrapAndApplyHeader(buffer, position, header);
        compactReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        compactReply.flags().clear();
        position = compactReply.limit();
    }

    public void follow(long correlationId, long revision, boolean follows, long compactRevision, long accessNumber) {
        FollowReplyEncoder reply = new FollowReplyEncoder().wrapAndApplyHeader(buffer, position, header);
        reply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        reply.compactRevision(compactRevision).accessNumber(accessNumber);
        reply.flags().clear().more(follows);
        position = reply.limit();
    }

    public void leaseGrant(long correlationId, long revision, long leaseId, long ttl) {
        grantReply.wrapAndApplyHeader(buffer, position, header);
        grantReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        grantReply.leaseId(leaseId).ttl(ttl);
        grantReply.flags().clear();
        position = grantReply.limit();
    }

    public void leaseRevoke(long correlationId, long revision) {
        revokeReply.wrapAndApplyHeader(buffer, position, header);
        revokeReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        revokeReply.flags().clear();
        position = revokeReply.limit();
    }

    public int beginTimeToLive(long correlationId, long revision, long leaseId, long ttl, long grantedTtl) {
        int at = position;
        timeToLiveReply.wrapAndApplyHeader(buffer, at, header);
        timeToLiveReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        timeToLiveReply.kvCount(0).leaseId(leaseId).ttl(ttl).grantedTtl(grantedTtl);
        timeToLiveReply.flags().clear();
        position = timeToLiveReply.limit();
        return at;
    }

    public void endTimeToLive(int at, long keyCount) {
        timeToLiveReply.wrap(buffer, at + MessageHeaderEncoder.ENCODED_LENGTH);
        timeToLiveReply.kvCount(keyCount);
    }

    /** Starts a lease list of {@code leaseCount} items, the first of which are in this frame. */
    public void leaseLeases(long correlationId, long revision, long leaseCount, boolean isPartial) {
        leasesReply.wrapAndApplyHeader(buffer, position, header);
        leasesReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        leasesReply.leaseCount(leaseCount);
        leasesReply.flags().clear().partial(isPartial);
        position = leasesReply.limit();
    }

    /** Continues a long reply in another frame. */
    public void continuation(long correlationId, boolean isPartial) {
        continuation.wrapAndApplyHeader(buffer, position, header);
        continuation.correlationId(correlationId).revision(0).raftTerm(0);
        continuation.flags().clear().partial(isPartial);
        position = continuation.limit();
    }

    /** The reply to a keep-alive; a TTL of 0 means that the lease does not exist. */
    public void leaseKeepAlive(long correlationId, long revision, long leaseId, long ttl) {
        keepAliveReply.wrapAndApplyHeader(buffer, position, header);
        keepAliveReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        keepAliveReply.leaseId(leaseId).ttl(ttl);
        keepAliveReply.flags().clear();
        position = keepAliveReply.limit();
    }

    /** Starts a reply about users and roles, with {@code itemCount} items. */
    public void auth(long correlationId, long revision, long authRevision, boolean isEnabled, long itemCount) {
        authReply.wrapAndApplyHeader(buffer, position, header);
        authReply.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        authReply
                .authRevision(authRevision)
                .enabled((short) (isEnabled ? 1 : 0))
                .itemCount(itemCount);
        authReply.flags().clear();
        position = authReply.limit();
    }

    public void authenticate(long correlationId, long revision, String token) {
        AuthenticateReplyEncoder encoder = new AuthenticateReplyEncoder().wrapAndApplyHeader(buffer, position, header);
        encoder.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        encoder.flags().clear();
        position = encoder.token(token).limit();
    }

    public void authName(byte[] name) {
        if (takesName(name.length)) {
            authName.wrapAndApplyHeader(buffer, position, header);
            authName.putName(name, 0, name.length);
            position = authName.limit();
        }
    }

    public void authPermission(byte type, byte[] key, byte[] rangeEnd) {
        if (takesName(key.length + rangeEnd.length)) {
            authPermission.wrapAndApplyHeader(buffer, position, header);
            authPermission.permission(PermissionType.get(type));
            authPermission.putKey(key, 0, key.length).putRangeEnd(rangeEnd, 0, rangeEnd.length);
            position = authPermission.limit();
        }
    }

    public void leaseItem(long leaseId) {
        if (measured != null) {
            measured.addLease(leaseId);
            return;
        }
        leaseItem.wrapAndApplyHeader(buffer, position, header);
        leaseItem.leaseId(leaseId);
        position = leaseItem.limit();
    }

    public void alarms(long correlationId, long revision, List<AlarmTable.Alarm> alarms) {
        AlarmReplyEncoder encoder = new AlarmReplyEncoder().wrapAndApplyHeader(buffer, position, header);
        encoder.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        encoder.flags().clear();
        encoder.alarmCount(alarms.size());
        position = encoder.limit();
        AlarmItemEncoder item = new AlarmItemEncoder();
        for (AlarmTable.Alarm alarm : alarms) {
            item.wrapAndApplyHeader(buffer, position, header);
            item.memberId(alarm.memberId()).alarm((short) alarm.alarm()).cause((short) alarm.cause());
            position = item.limit();
        }
    }

    /** Starts a reply that {@code indexCount} {@link #indexItem}s follow. */
    public void indexes(long correlationId, long revision, int indexCount) {
        IndexReplyEncoder encoder = new IndexReplyEncoder().wrapAndApplyHeader(buffer, position, header);
        encoder.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        encoder.flags().clear();
        position = encoder.indexCount(indexCount).limit();
    }

    public void indexItem(Consumer<IndexItemEncoder> fill) {
        IndexItemEncoder item = new IndexItemEncoder().wrapAndApplyHeader(buffer, position, header);
        fill.accept(item);
        position = item.limit();
    }

    public void downgrade(long correlationId, long revision, String clusterVersion) {
        DowngradeReplyEncoder encoder = new DowngradeReplyEncoder().wrapAndApplyHeader(buffer, position, header);
        encoder.correlationId(correlationId).revision(revision).raftTerm(raftTerm);
        encoder.flags().clear();
        encoder.clusterVersion(clusterVersion);
        position = encoder.limit();
    }

    /** A pair whose content lies in the page store. */
    public void keyValue(RevisionView content, long modRevision, int sub) {
        int length = content.valueLength();
        keyAndGap(content, length, modRevision, sub);
        buffer.putBytes(position - length, content.buffer(), content.valueOffset(), length);
    }

    /** Writes a pair whose value joins the {@link #loan}, or returns false. {@code head} has its header and key. */
    public boolean tryLend(SharedExtents extents, ExtentPlace place, RevisionView head, long modRevision, int sub) {
        int offset = nextValueOffset(head.keyLength());
        int length = place.length() - head.slice.length();
        if (!takesLoan || !extents.canLend(place)) {
            return false;
        }
        loan = loan == null ? extents.newLoan(place) : loan;
        if (loan == null) {
            return false;
        }
        keyAndGap(head, length, modRevision, sub);
        loan.add(place, length, offset);
        return true;
    }

    /** Where the value of the next pair will begin. */
    int nextValueOffset(int keyLength) {
        return position
                + MessageHeaderEncoder.ENCODED_LENGTH
                + KeyValueEncoder.BLOCK_LENGTH
                + KeyValueEncoder.keyHeaderLength()
                + keyLength
                + KeyValueEncoder.valueHeaderLength();
    }

    /** A pair with room for its value, which the caller fills. */
    void keyAndGap(RevisionView content, int valueLength, long modRevision, int sub) {
        keyValue.wrapAndApplyHeader(buffer, position, header);
        keyValue.createRevision(content.createRevision()).modRevision(modRevision);
        keyValue.version(content.version()).lease(content.lease());
        keyValue.putKey(content.buffer(), content.keyOffset(), content.keyLength());
        endWithGap(nextValueOffset(content.keyLength()), valueLength, modRevision, sub);
    }

    /** Likewise from a pair that is encoded with an empty value. */
    void keyAndGap(DirectBuffer pair, int offset, int length, int valueLength, long modRevision, int sub) {
        buffer.putBytes(position, pair, offset, length);
        endWithGap(position + length, valueLength, modRevision, sub);
    }

    private void endWithGap(int valueOffset, int valueLength, long modRevision, int sub) {
        buffer.putInt(valueOffset - KeyValueEncoder.valueHeaderLength(), valueLength, KeyValueEncoder.BYTE_ORDER);
        int end = valueOffset + valueLength;
        buffer.checkLimit(end);
        if (valueLength > CutFrameDescriptor.WHOLE_VALUE_LENGTH_MAX) {
            longValues.add(new CutValues.Value(position, end, valueLength, modRevision, sub));
        }
        position = end;
    }

    /** A pair without its value. */
    public void keyOnly(
            DirectBuffer key, int offset, int length, long createRevision, long modRevision, long version, long lease) {
        if (measured != null) {
            measured.addPair(length, 0, createRevision, modRevision, version, lease);
        } else {
            encodeKeyOnly(key, offset, length, createRevision, modRevision, version, lease);
        }
    }

    /** Writes such a pair even while items are being measured. */
    public void encodeKeyOnly(
            DirectBuffer key, int offset, int length, long createRevision, long modRevision, long version, long lease) {
        keyValue.wrapAndApplyHeader(buffer, position, header);
        keyValue.createRevision(createRevision).modRevision(modRevision);
        keyValue.version(version).lease(lease);
        keyValue.putKey(key, offset, length).putValue(NO_BYTES, 0, 0);
        position = keyValue.limit();
    }

    /** A key that is attached to a lease. */
    public void key(DirectBuffer key, int offset, int length) {
        if (measured == null) {
            keyOnly(key, offset, length, 0, 0, 0, 0);
        } else {
            measured.addKey(length);
        }
    }

    private boolean takesName(int length) {
        if (position + length > NAMES_LENGTH_MAX) {
            abandon(TOO_MANY_NAMES);
        }
        return failure == null;
    }
}
