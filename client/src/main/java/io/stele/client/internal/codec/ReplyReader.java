package io.stele.client.internal.codec;

import io.stele.client.Alarm;
import io.stele.client.AlarmResult;
import io.stele.client.AuthResult;
import io.stele.client.Bytes;
import io.stele.client.DeleteResult;
import io.stele.client.DowngradeResult;
import io.stele.client.GetResult;
import io.stele.client.HashKvResult;
import io.stele.client.Header;
import io.stele.client.KeyValue;
import io.stele.client.KeyValueHandler;
import io.stele.client.LeaseGrantResult;
import io.stele.client.LeaseKeepAliveResult;
import io.stele.client.LeaseListResult;
import io.stele.client.LeaseRevokeResult;
import io.stele.client.LeaseTimeToLiveResult;
import io.stele.client.Member;
import io.stele.client.MemberListResult;
import io.stele.client.OpResult;
import io.stele.client.Permission;
import io.stele.client.PutResult;
import io.stele.client.SnapshotHandler;
import io.stele.client.StatusResult;
import io.stele.client.StreamResult;
import io.stele.client.Timings;
import io.stele.client.TxnResult;
import io.stele.client.VersionResult;
import io.stele.client.internal.Initializer;
import io.stele.client.internal.value.Values;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyDecoder;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmItemDecoder;
import io.stele.protocol.codec.AlarmReplyDecoder;
import io.stele.protocol.codec.AuthNameDecoder;
import io.stele.protocol.codec.AuthPermissionDecoder;
import io.stele.protocol.codec.AuthReplyDecoder;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.CompactReplyDecoder;
import io.stele.protocol.codec.DefragmentReplyDecoder;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.DiagnosticsReplyDecoder;
import io.stele.protocol.codec.DowngradeReplyDecoder;
import io.stele.protocol.codec.HashKvReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.LeaseGrantReplyDecoder;
import io.stele.protocol.codec.LeaseItemDecoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyDecoder;
import io.stele.protocol.codec.LeaseLeasesReplyDecoder;
import io.stele.protocol.codec.LeaseRevokeReplyDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.MemberItemDecoder;
import io.stele.protocol.codec.MemberListReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MoveLeaderReplyDecoder;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.SnapshotReplyDecoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.protocol.codec.TimingsDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import io.stele.transport.dial.ServerIdentity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes replies into results. Each method expects the sequence at the reply's message, and leaves it after its parts.
 */
public final class ReplyReader extends ReplyDecoder<OpResult, KeyValue> {
    private static final int TIMINGS_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + TimingsDecoder.BLOCK_LENGTH;

    /** A deduplication session that the server has opened. */
    public record OpenedSession(long id, int slotCount) {}

    /** The {@code wrap} method of an SBE decoder. */
    private interface Wrap<D> {
        D wrap(DirectBuffer buffer, int offset, int blockLength, int version);
    }

    private final MessageSequence messages = new MessageSequence();
    private final PairView pair = new PairView(0);
    private final Headers headers;
    private ServerIdentity identity;
    private Optional<Timings> timings;

    public ReplyReader(Headers headers) {
        this.headers = headers;
    }

    /** Returns the reply's messages, positioned on the first. */
    @Initializer
    public MessageSequence begin(ServerIdentity server, DirectBuffer buffer, int offset, int length) {
        identity = server;
        timings = Optional.empty();
        return messages.first(buffer, offset, length);
    }

    /** The sender of the current reply. */
    public ServerIdentity server() {
        return identity;
    }

    /** Reads the stage timings at the end of a reply whose request asked for them. Errors have none. */
    public void timings(DirectBuffer reply, int offset, int length) {
        int at = offset + length - TIMINGS_LENGTH;
        if (at < offset || RequestFrame.templateId(reply, at) != TimingsDecoder.TEMPLATE_ID) {
            return;
        }
        var decoder = new TimingsDecoder().wrapAndApplyHeader(reply, at, new MessageHeaderDecoder());
        timings = Optional.of(
                new Timings(decoder.queuedNs(), decoder.durableNs(), decoder.appliedNs(), decoder.repliedNs()));
    }

    @Override
    protected KeyValue toPair(byte[] key, byte[] value, KeyValueDecoder numbers) {
        return new KeyValue(
                Values.wrap(key),
                Values.wrap(value),
                numbers.createRevision(),
                numbers.modRevision(),
                numbers.version(),
                numbers.lease());
    }

    @Override
    protected OpResult toPut(Head head, @Nullable KeyValue previous) {
        return new PutResult(header(head.revision(), head.raftTerm()), previous);
    }

    @Override
    protected OpResult toRange(Head head, List<KeyValue> pairs, long count, boolean more) {
        return new GetResult(header(head.revision(), head.raftTerm()), pairs, count, more);
    }

    @Override
    protected OpResult toDelete(Head head, long deleted, List<KeyValue> previous) {
        return new DeleteResult(header(head.revision(), head.raftTerm()), deleted, previous);
    }

    @Override
    protected OpResult toTxn(Head head, boolean succeeded, List<OpResult> parts) {
        return new TxnResult(header(head.revision(), head.raftTerm()), succeeded, Collections.unmodifiableList(parts));
    }

    public PutResult put(MessageSequence reply) {
        return (PutResult) operation(reply, PutReplyDecoder.TEMPLATE_ID);
    }

    /** Decodes the last or only chunk. {@code earlier} holds the pairs of the earlier chunks, or is null. */
    public GetResult get(MessageSequence reply, @Nullable List<KeyValue> earlier) {
        GetResult last = (GetResult) operation(reply, RangeReplyDecoder.TEMPLATE_ID);
        if (earlier == null) {
            return last;
        }
        earlier.addAll(last.pairs());
        return new GetResult(last.header(), Collections.unmodifiableList(earlier), last.count(), last.more());
    }

    /** Decodes a chunk other than the last. */
    public void chunk(MessageSequence reply, List<KeyValue> into) {
        into.addAll(pairs(reply, range(reply).kvCount()));
    }

    /** Passes a chunk's pairs to the handler. The result is meaningful only for the last chunk. */
    public StreamResult stream(MessageSequence reply, KeyValueHandler handler) {
        RangeReplyDecoder decoder = range(reply);
        for (long remaining = decoder.kvCount(); remaining > 0; remaining--) {
            handler.onPair(pair.next(reply));
        }
        return new StreamResult(
                header(decoder.revision(), decoder.raftTerm()),
                decoder.count(),
                decoder.flags().more());
    }

    private static RangeReplyDecoder range(MessageSequence reply) {
        expect(reply, RangeReplyDecoder.TEMPLATE_ID);
        return new RangeReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
    }

    private static <D> D decode(MessageSequence reply, int templateId, Wrap<D> decoder) {
        expect(reply, templateId);
        return decoder.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
    }

    public DeleteResult delete(MessageSequence reply) {
        return (DeleteResult) operation(reply, DeleteRangeReplyDecoder.TEMPLATE_ID);
    }

    public TxnResult txn(MessageSequence reply) {
        return (TxnResult) operation(reply, TxnReplyDecoder.TEMPLATE_ID);
    }

    public Header compact(MessageSequence reply) {
        var decoder = decode(reply, CompactReplyDecoder.TEMPLATE_ID, new CompactReplyDecoder()::wrap);
        return header(decoder.revision(), decoder.raftTerm());
    }

    public StatusResult status(MessageSequence reply) {
        var decoder = decode(reply, StatusReplyDecoder.TEMPLATE_ID, new StatusReplyDecoder()::wrap);
        String version = decoder.serverVersion();
        String storageVersion = decoder.storageVersion();
        String errors = decoder.errors();
        return new StatusResult(
                header(decoder.revision(), decoder.raftTerm()),
                version,
                storageVersion,
                decoder.dbLength(),
                decoder.dbLengthInUse(),
                decoder.dbQuota(),
                decoder.leaderId(),
                decoder.raftIndex(),
                decoder.raftAppliedIndex(),
                decoder.compactRevision(),
                decoder.keyCount(),
                decoder.flags().learner(),
                errors.isEmpty() ? List.of() : List.of(errors.split("\n", -1)));
    }

    public VersionResult version(MessageSequence reply) {
        var decoder = decode(reply, StatusReplyDecoder.TEMPLATE_ID, new StatusReplyDecoder()::wrap);
        return new VersionResult(
                header(decoder.revision(), decoder.raftTerm()),
                decoder.serverVersion(),
                decoder.memberFeatureLevel(),
                decoder.clusterFeatureLevel());
    }

    public String token(MessageSequence reply) {
        return decode(reply, AuthenticateReplyDecoder.TEMPLATE_ID, new AuthenticateReplyDecoder()::wrap)
                .token();
    }

    public AlarmResult alarms(MessageSequence reply) {
        var decoder = decode(reply, AlarmReplyDecoder.TEMPLATE_ID, new AlarmReplyDecoder()::wrap);
        Header header = header(decoder.revision(), decoder.raftTerm());
        List<Alarm> alarms = new ArrayList<>();
        AlarmItemDecoder item = new AlarmItemDecoder();
        for (long left = decoder.alarmCount(); left > 0; left--) {
            reply.next(AlarmItemDecoder.TEMPLATE_ID);
            item.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            alarms.add(new Alarm(
                    item.memberId(),
                    item.alarm() == numberOf(Alarm.Kind.CORRUPT) ? Alarm.Kind.CORRUPT : Alarm.Kind.NOSPACE));
        }
        return new AlarmResult(header, alarms);
    }

    public DowngradeResult downgrade(MessageSequence reply) {
        var decoder = decode(reply, DowngradeReplyDecoder.TEMPLATE_ID, new DowngradeReplyDecoder()::wrap);
        return new DowngradeResult(header(decoder.revision(), decoder.raftTerm()), decoder.clusterVersion());
    }

    public String diagnostics(MessageSequence reply) {
        return decode(reply, DiagnosticsReplyDecoder.TEMPLATE_ID, new DiagnosticsReplyDecoder()::wrap)
                .json();
    }

    public Header defragment(MessageSequence reply) {
        var decoder = decode(reply, DefragmentReplyDecoder.TEMPLATE_ID, new DefragmentReplyDecoder()::wrap);
        return header(decoder.revision(), decoder.raftTerm());
    }

    public HashKvResult hashKv(MessageSequence reply) {
        var decoder = decode(reply, HashKvReplyDecoder.TEMPLATE_ID, new HashKvReplyDecoder()::wrap);
        return new HashKvResult(
                header(decoder.revision(), decoder.raftTerm()),
                decoder.hash(),
                decoder.compactRevision(),
                decoder.hashRevision());
    }

    /** Passes one chunk of a snapshot to the handler, and returns its length. */
    public int snapshotPiece(MessageSequence reply, SnapshotHandler handler) {
        SnapshotReplyDecoder decoder = snapshotReply(reply);
        int length = decoder.dataLength();
        int offset = decoder.limit() + SnapshotReplyDecoder.dataHeaderLength();
        handler.onPiece(reply.buffer(), offset, length, decoder.remainingBytes());
        return length;
    }

    public Header snapshotHeader(MessageSequence reply) {
        SnapshotReplyDecoder decoder = snapshotReply(reply);
        return header(decoder.revision(), decoder.raftTerm());
    }

    private static SnapshotReplyDecoder snapshotReply(MessageSequence reply) {
        return decode(reply, SnapshotReplyDecoder.TEMPLATE_ID, new SnapshotReplyDecoder()::wrap);
    }

    /** Reads the leader's ID from a member list, without advancing the sequence. */
    public long leaderId(MessageSequence reply) {
        return decode(reply, MemberListReplyDecoder.TEMPLATE_ID, new MemberListReplyDecoder()::wrap)
                .leaderId();
    }

    public OpenedSession openSession(MessageSequence reply) {
        var decoder = decode(reply, OpenSessionReplyDecoder.TEMPLATE_ID, new OpenSessionReplyDecoder()::wrap);
        return new OpenedSession(decoder.sessionId(), decoder.slotCount());
    }

    public AuthResult auth(MessageSequence reply) {
        var decoder = decode(reply, AuthReplyDecoder.TEMPLATE_ID, new AuthReplyDecoder()::wrap);
        Header header = header(decoder.revision(), decoder.raftTerm());
        long authRevision = decoder.authRevision();
        boolean isEnabled = decoder.enabled() != 0;
        List<String> names = new ArrayList<>();
        List<Permission> permissions = new ArrayList<>();
        for (long remaining = decoder.itemCount(); remaining > 0 && reply.next(); remaining--) {
            if (reply.templateId() == AuthNameDecoder.TEMPLATE_ID) {
                AuthNameDecoder name = new AuthNameDecoder()
                        .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
                byte[] bytes = new byte[name.nameLength()];
                name.getName(bytes, 0, bytes.length);
                names.add(new String(bytes, StandardCharsets.UTF_8));
            } else {
                permissions.add(permission(reply));
            }
        }
        return new AuthResult(header, authRevision, isEnabled, names, permissions);
    }

    private static Permission permission(MessageSequence reply) {
        var decoder = decode(reply, AuthPermissionDecoder.TEMPLATE_ID, new AuthPermissionDecoder()::wrap);
        Permission.Type type = switch (decoder.permission()) {
            case READ -> Permission.Type.READ;
            case WRITE -> Permission.Type.WRITE;
            case READWRITE -> Permission.Type.READWRITE;
            case NULL_VAL, SBE_UNKNOWN -> throw new MalformedMessageException("unknown permission");
        };
        byte[] key = new byte[decoder.keyLength()];
        decoder.getKey(key, 0, key.length);
        byte[] rangeEnd = new byte[decoder.rangeEndLength()];
        decoder.getRangeEnd(rangeEnd, 0, rangeEnd.length);
        return new Permission(type, key, rangeEnd);
    }

    public Set<Long> replicaIds(MessageSequence reply) {
        Set<Long> replicaIds = new HashSet<>();
        members(reply, replicaIds);
        return Set.copyOf(replicaIds);
    }

    public Set<Long> standbyIds(MessageSequence reply) {
        Set<Long> standbyIds = new HashSet<>();
        members(reply, new HashSet<>(), standbyIds);
        return Set.copyOf(standbyIds);
    }

    public MemberListResult members(MessageSequence reply) {
        return members(reply, new HashSet<>());
    }

    /** Also adds the IDs of the read replicas to the set. */
    public MemberListResult members(MessageSequence reply, Set<Long> replicaIds) {
        return members(reply, replicaIds, new HashSet<>());
    }

    private MemberListResult members(MessageSequence reply, Set<Long> replicaIds, Set<Long> standbyIds) {
        var decoder = decode(reply, MemberListReplyDecoder.TEMPLATE_ID, new MemberListReplyDecoder()::wrap);
        Header header = header(decoder.revision(), decoder.raftTerm());
        long changedId = decoder.memberId();
        List<Member> members = new ArrayList<>();
        MemberItemDecoder item = new MemberItemDecoder();
        for (long remaining = decoder.memberCount(); remaining > 0; remaining--) {
            reply.next(MemberItemDecoder.TEMPLATE_ID);
            item.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            if (item.replica() == 1) {
                replicaIds.add(item.memberId());
            }
            if (item.learner() == 2) {
                standbyIds.add(item.memberId());
            }
            String name = item.name();
            List<String> peerUrls = urls(item.peerUrls());
            members.add(new Member(item.memberId(), name, peerUrls, urls(item.clientUrls()), item.learner() != 0));
        }
        return new MemberListResult(header, members, changedId);
    }

    private static List<String> urls(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    public Header moveLeader(MessageSequence reply) {
        var decoder = decode(reply, MoveLeaderReplyDecoder.TEMPLATE_ID, new MoveLeaderReplyDecoder()::wrap);
        return header(decoder.revision(), decoder.raftTerm());
    }

    public LeaseGrantResult leaseGrant(MessageSequence reply) {
        var decoder = decode(reply, LeaseGrantReplyDecoder.TEMPLATE_ID, new LeaseGrantReplyDecoder()::wrap);
        return new LeaseGrantResult(header(decoder.revision(), decoder.raftTerm()), decoder.leaseId(), decoder.ttl());
    }

    public LeaseRevokeResult leaseRevoke(MessageSequence reply) {
        var decoder = decode(reply, LeaseRevokeReplyDecoder.TEMPLATE_ID, new LeaseRevokeReplyDecoder()::wrap);
        return new LeaseRevokeResult(header(decoder.revision(), decoder.raftTerm()));
    }

    public LeaseKeepAliveResult leaseKeepAlive(MessageSequence reply) {
        var decoder = decode(reply, LeaseKeepAliveReplyDecoder.TEMPLATE_ID, new LeaseKeepAliveReplyDecoder()::wrap);
        return new LeaseKeepAliveResult(
                header(decoder.revision(), decoder.raftTerm()), decoder.leaseId(), decoder.ttl());
    }

    public LeaseTimeToLiveResult leaseTimeToLive(MessageSequence reply) {
        var decoder = decode(reply, LeaseTimeToLiveReplyDecoder.TEMPLATE_ID, new LeaseTimeToLiveReplyDecoder()::wrap);
        List<Bytes> keys = new ArrayList<>();
        for (long remaining = decoder.kvCount(); remaining > 0; remaining--) {
            keys.add(pair.next(reply).copy().key());
        }
        return new LeaseTimeToLiveResult(
                header(decoder.revision(), decoder.raftTerm()),
                decoder.leaseId(),
                decoder.ttl(),
                decoder.grantedTtl(),
                Collections.unmodifiableList(keys));
    }

    public LeaseListResult leases(MessageSequence reply) {
        var decoder = decode(reply, LeaseLeasesReplyDecoder.TEMPLATE_ID, new LeaseLeasesReplyDecoder()::wrap);
        List<Long> ids = new ArrayList<>();
        LeaseItemDecoder item = new LeaseItemDecoder();
        for (long remaining = decoder.leaseCount(); remaining > 0; remaining--) {
            reply.next(LeaseItemDecoder.TEMPLATE_ID);
            item.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            ids.add(item.leaseId());
        }
        return new LeaseListResult(header(decoder.revision(), decoder.raftTerm()), Collections.unmodifiableList(ids));
    }

    Header header(long revision, long raftTerm) {
        return timings.isEmpty()
                ? headers.of(identity, revision, raftTerm)
                : new Header(identity.clusterId(), identity.memberId(), revision, raftTerm, timings);
    }

    /** The number of etcd's {@code AlarmType}. */
    public static int numberOf(Alarm.Kind kind) {
        return switch (kind) {
            case NOSPACE -> 1;
            case CORRUPT -> 2;
        };
    }
}
