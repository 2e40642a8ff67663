package io.stele.server.inquiry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.MemberRecord.Mark;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.Survivor;
import io.stele.node.recovery.rules.TimelineQueryDescriptor;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.recovery.rules.TimelineReportDescriptor;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthChangeRequestEncoder;
import io.stele.protocol.codec.AuthNameDecoder;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.AuthReadRequestEncoder;
import io.stele.protocol.codec.AuthReplyDecoder;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.AuthenticateRequestEncoder;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.LineageReplyDecoder;
import io.stele.protocol.codec.MemberChangeRequestEncoder;
import io.stele.protocol.codec.MemberItemDecoder;
import io.stele.protocol.codec.MemberListReplyDecoder;
import io.stele.protocol.codec.MemberListRequestEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MemberProblem;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.ServerHelloDecoder;
import io.stele.protocol.codec.SetCredentialsEncoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.protocol.codec.StatusRequestEncoder;
import io.stele.settings.Version;
import io.stele.storage.wal.TimelineId;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.socket.FrameDescriptor;
import io.stele.transport.tls.TlsFailures;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A blocking connection to a member's peer or client port, for the few requests that concern membership. */
public final class AdminConnection implements AutoCloseable {
    private static final int FRAME_LENGTH_MAX = 16 * 1024 * 1024;

    /** A pair that is longer than the frames that were asked for still arrives in one. */
    private static final int RECEIVED_LENGTH_MAX = 4 * FRAME_LENGTH_MAX;

    /**
     * A member list.
     *
     * @param leaderId 0 if the answering member knows no leader
     */
    public record MemberList(long clusterId, long leaderId, List<MemberRecord> members, Set<Long> voterIds) {}

    /** The member answered with an error. The connection stays usable. */
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        private final ErrorCode code;

        RefusedException(ErrorCode code, String text) {
            super(text);
            this.code = code;
        }

        public ErrorCode code() {
            return code;
        }
    }

    private final Socket socket;
    private final DataInputStream in;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final long clusterId;
    private final long memberId;
    private final String memberName;
    private long correlationId;

    private AdminConnection(Socket socket) throws IOException {
        this.socket = socket;
        in = new DataInputStream(socket.getInputStream());
        socket.getOutputStream().write(FrameDescriptor.preface().byteArray());
        ClientHelloEncoder hello = new ClientHelloEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .wireVersion(ClientHelloEncoder.SCHEMA_VERSION)
                .frameLengthMax(FRAME_LENGTH_MAX);
        hello.clientName("stele/" + Version.NUMBER).putCredentials(new byte[0], 0, 0);
        ServerHelloDecoder reply = new ServerHelloDecoder()
                .wrapAndApplyHeader(call(hello.limit(), ServerHelloDecoder.TEMPLATE_ID), 0, header);
        if (reply.wireVersion() < FrameDescriptor.SCHEMA_VERSION_MIN) {
            throw new IOException(FrameDescriptor.serverTooOld(reply.serverVersion()));
        }
        clusterId = reply.clusterId();
        memberId = reply.memberId();
        reply.skipServerVersion();
        memberName = reply.memberName();
    }

    /** The timeout applies to connecting, and to each reply. */
    public static AdminConnection open(PeerDialer dialer, PeerAddress url, int timeoutMs) throws IOException {
        Socket socket = dialer.connect(url, timeoutMs);
        try {
            return new AdminConnection(socket);
        } catch (IOException | RuntimeException e) {
            CloseHelper.quietClose(socket);
            throw e;
        }
    }

    /** One line about a failure of this class. */
    public static String describe(Exception failure) {
        return failure instanceof EOFException
                ? "the connection was closed; check the URL's scheme and that member's log"
                : TlsFailures.describe(failure);
    }

    public long clusterId() {
        return clusterId;
    }

    public long memberId() {
        return memberId;
    }

    public String memberName() {
        return memberName;
    }

    /** The cluster's, as far as this member has applied. */
    public int featureLevel() throws IOException {
        return askStatus().clusterFeatureLevel();
    }

    private StatusReplyDecoder askStatus() throws IOException {
        StatusRequestEncoder request = new StatusRequestEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .correlationId(++correlationId);
        return new StatusReplyDecoder()
                .wrapAndApplyHeader(call(request.limit(), StatusReplyDecoder.TEMPLATE_ID), 0, header);
    }

    public Status status() throws IOException {
        StatusReplyDecoder reply = askStatus();
        Survivor survivor = new Survivor(
                timelineId(reply.originId(), reply.originStatus()),
                new LogEnd(reply.durableTerm(), reply.durableIndex()),
                reply.fenced() != 0);
        boolean abstains = reply.lostWritesLine() != 0 || reply.problem() == MemberProblem.DECLARED_LOST;
        return new Status(survivor, reply.flags().more(), abstains, reply.revision());
    }

    /** The timeline ID that another process has reported. */
    public static TimelineId timelineId(long id, int statusCode) throws IOException {
        try {
            return new TimelineId(id, TimelineId.Status.of(statusCode));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The part of a member's status that a survey needs. A member that was declared lost awaits lost writes too. */
    public record Status(Survivor survivor, boolean isInviting, boolean awaitsLostWrites, long revision) {}

    /** With {@code linearizable}, a quorum must confirm the list. */
    public MemberList members(boolean linearizable) throws IOException {
        MemberListRequestEncoder request = new MemberListRequestEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .correlationId(++correlationId)
                .linearizable((short) (linearizable ? 1 : 0));
        UnsafeBuffer frame = call(request.limit(), MemberListReplyDecoder.TEMPLATE_ID);
        try {
            return decode(new MessageSequence().wrap(frame, 0, frame.capacity()));
        } catch (MalformedMessageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Needs the peer port. */
    public TimelineReport timelineReport(MemberTimeline sender) throws IOException {
        int limit = TimelineQueryDescriptor.encode(buffer, Integer.BYTES, ++correlationId, sender);
        UnsafeBuffer frame = call(limit, LineageReplyDecoder.TEMPLATE_ID);
        try {
            new MessageSequence().wrap(frame, 0, frame.capacity()).next(); // checks the lengths
            LineageReplyDecoder reply = new LineageReplyDecoder().wrapAndApplyHeader(frame, 0, header);
            byte[] report = new byte[reply.reportLength()];
            reply.getReport(report, 0, report.length);
            return TimelineReportDescriptor.decode(report);
        } catch (MalformedMessageException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Makes the following requests as this user. Has no effect while authentication is off. */
    public void logIn(String user, String password) throws IOException {
        AuthenticateRequestEncoder request = new AuthenticateRequestEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .correlationId(++correlationId);
        request.name(user).password(password);
        UnsafeBuffer reply;
        try {
            reply = call(request.limit(), AuthenticateReplyDecoder.TEMPLATE_ID);
        } catch (RefusedException e) {
            if (ErrorTexts.etcdError(e.getMessage()) == ApiError.AUTH_NOT_ENABLED) {
                return;
            }
            throw e;
        }
        byte[] token = new AuthenticateReplyDecoder()
                .wrapAndApplyHeader(reply, 0, header)
                .token()
                .getBytes(UTF_8);
        send(new SetCredentialsEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .putCredentials(token, 0, token.length)
                .limit());
    }

    /** Adds a learner that the leader promotes once it has caught up. Needs the client port. */
    public void add(String peerUrls) throws IOException {
        change(MemberOperation.ADD_AUTO_PROMOTED, 0, peerUrls);
    }

    /** Needs the client port. */
    public void addReplica(String peerUrls) throws IOException {
        change(MemberOperation.ADD_REPLICA, 0, peerUrls);
    }

    /** Needs the client port. */
    public void promote(long standbyId) throws IOException {
        change(MemberOperation.PROMOTE, standbyId, "");
    }

    /** Needs the client port. */
    public void demote(long voterId) throws IOException {
        change(MemberOperation.DEMOTE, voterId, "");
    }

    /** Needs the client port. */
    public void remove(long removedId) throws IOException {
        change(MemberOperation.REMOVE, removedId, "");
    }

    /** Needs the client port. */
    public void update(long movedId, String peerUrls) throws IOException {
        change(MemberOperation.UPDATE, movedId, peerUrls);
    }

    /** Removes a member and adds a learner in its place. Needs the client port. */
    public void replace(long replacedId, String peerUrls) throws IOException {
        change(MemberOperation.REPLACE, replacedId, peerUrls);
    }

    /** A change that takes no password and no keys. Needs the client port. */
    public void changeAuth(AuthChange change, String name, String role) throws IOException {
        byte[] nameBytes = name.getBytes(UTF_8);
        byte[] roleBytes = role.getBytes(UTF_8);
        byte[] none = new byte[0];
        AuthChangeRequestEncoder request = new AuthChangeRequestEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .correlationId(++correlationId)
                .sessionId(0)
                .sequence(0)
                .change(change)
                .permission(PermissionType.NULL_VAL);
        request.flags().clear().noPassword(change == AuthChange.USER_ADD);
        request.putName(nameBytes, 0, nameBytes.length)
                .putRole(roleBytes, 0, roleBytes.length)
                .putPasswordHash(none, 0, 0)
                .putKey(none, 0, 0)
                .putRangeEnd(none, 0, 0);
        call(request.limit(), AuthReplyDecoder.TEMPLATE_ID);
    }

    /** Needs the client port. */
    public boolean isAuthEnabled() throws IOException {
        return readAuth(AuthQuestion.STATUS, "").enabled() != 0;
    }

    /** Is refused unless the role exists. Needs the client port. */
    public void requireRole(String role) throws IOException {
        readAuth(AuthQuestion.ROLE, role);
    }

    /** Needs the client port. */
    public List<String> users() throws IOException {
        UnsafeBuffer frame = askAuth(AuthQuestion.USERS, "");
        MessageSequence reply = new MessageSequence().wrap(frame, 0, frame.capacity());
        List<String> names = new ArrayList<>();
        reply.next();
        for (long left = reply.decode(new AuthReplyDecoder()).itemCount(); left > 0; left--) {
            reply.next(AuthNameDecoder.TEMPLATE_ID);
            AuthNameDecoder item = reply.decode(new AuthNameDecoder());
            byte[] name = new byte[item.nameLength()];
            item.getName(name, 0, name.length);
            names.add(new String(name, UTF_8));
        }
        return names;
    }

    private AuthReplyDecoder readAuth(AuthQuestion question, String name) throws IOException {
        return new AuthReplyDecoder().wrapAndApplyHeader(askAuth(question, name), 0, header);
    }

    private UnsafeBuffer askAuth(AuthQuestion question, String name) throws IOException {
        byte[] nameBytes = name.getBytes(UTF_8);
        AuthReadRequestEncoder request = new AuthReadRequestEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .correlationId(++correlationId)
                .question(question)
                .putName(nameBytes, 0, nameBytes.length);
        return call(request.limit(), AuthReplyDecoder.TEMPLATE_ID);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private void change(MemberOperation operation, long changedId, String peerUrls) throws IOException {
        MemberChangeRequestEncoder request = new MemberChangeRequestEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, headerEncoder)
                .correlationId(++correlationId)
                .memberId(changedId)
                .operation(operation);
        request.name("").peerUrls(peerUrls).clientUrls("");
        call(request.limit(), MemberListReplyDecoder.TEMPLATE_ID);
    }

    private void send(int limit) throws IOException {
        buffer.putInt(0, limit - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        socket.getOutputStream().write(buffer.byteArray(), 0, limit);
        socket.getOutputStream().flush();
    }

    private UnsafeBuffer call(int limit, int replyTemplateId) throws IOException {
        send(limit);
        return receive(replyTemplateId);
    }

    /** Sends a request without waiting for a reply. {@code request} encodes it at an offset, and returns its limit. */
    public void send(ToIntBiFunction<MutableDirectBuffer, Integer> request) throws IOException {
        send(request.applyAsInt(buffer, Integer.BYTES));
    }

    /** The next frame, which must begin with one of these messages. */
    public UnsafeBuffer receive(int... replyTemplateIds) throws IOException {
        int length = Integer.reverseBytes(in.readInt());
        if (length < MessageHeaderDecoder.ENCODED_LENGTH || length > RECEIVED_LENGTH_MAX) {
            throw new IOException("the response is not from a Stele member; check the URL");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        UnsafeBuffer frame = new UnsafeBuffer(bytes);
        int templateId = header.wrap(frame, 0).templateId();
        if (templateId == ErrorReplyDecoder.TEMPLATE_ID) {
            ErrorReplyDecoder error = new ErrorReplyDecoder().wrapAndApplyHeader(frame, 0, header);
            throw new RefusedException(error.code(), error.text());
        }
        if (IntStream.of(replyTemplateIds).noneMatch(id -> id == templateId)) {
            throw new IOException("the request was refused; check the URL's scheme and that member's log");
        }
        return frame;
    }

    private MemberList decode(MessageSequence reply) {
        reply.next();
        MemberListReplyDecoder list = new MemberListReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        List<MemberRecord> members = new ArrayList<>();
        Set<Long> voterIds = new HashSet<>();
        MemberItemDecoder item = new MemberItemDecoder();
        for (long remaining = list.memberCount(); remaining > 0; remaining--) {
            reply.next(MemberItemDecoder.TEMPLATE_ID);
            item.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            if (item.learner() == 0) {
                voterIds.add(item.memberId());
            }
            Mark mark = item.learner() == 2 ? Mark.STANDBY : item.replica() == 1 ? Mark.REPLICA : Mark.NONE;
            members.add(new MemberRecord(
                    item.memberId(), item.name(), split(item.peerUrls()), split(item.clientUrls()), mark));
        }
        return new MemberList(clusterId, list.leaderId(), members, voterIds);
    }

    private static List<String> split(String urls) {
        return urls.isEmpty() ? List.of() : List.of(urls.split(",", -1));
    }
}
