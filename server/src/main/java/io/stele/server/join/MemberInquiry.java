package io.stele.server.join;

import io.stele.machine.record.MemberRecord;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.Version;
import io.stele.server.network.PeerNetwork;
import io.stele.transport.MalformedMessageException;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.ClientHelloEncoder;
import io.stele.transport.codec.MemberItemDecoder;
import io.stele.transport.codec.MemberListReplyDecoder;
import io.stele.transport.codec.MemberListRequestEncoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.ServerHelloDecoder;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.socket.FrameDescriptor;
import io.stele.transport.tls.TlsFailures;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Requests the member list from another member's peer TCP port, on a connection of its own. Blocks.
 */
final class MemberInquiry {
    private static final int FRAME_LENGTH_MAX = 16 * 1024 * 1024;

    /**
     * A member list.
     *
     * @param voterCount how many of the members are voters
     */
    record Answer(long clusterId, List<MemberRecord> members, int voterCount) {}

    private MemberInquiry() {}

    /**
     * Tries one member's URLs in order; only the https ones, if it has any.
     *
     * @param linearizable whether a quorum must confirm the answer
     */
    static Answer ask(PeerDialer dialer, List<ListenUrl> urls, boolean linearizable, int timeoutMs) throws IOException {
        List<String> failures = new ArrayList<>();
        for (PeerAddress url : PeerAddress.usable(PeerNetwork.addresses(urls))) {
            try {
                return ask(dialer, url, linearizable, timeoutMs);
            } catch (EOFException e) {
                failures.add(url + ": the connection was closed; check the URL's scheme and that member's log");
            } catch (IOException | MalformedMessageException e) {
                failures.add(url + ": " + TlsFailures.describe(e));
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    private static Answer ask(PeerDialer dialer, PeerAddress url, boolean linearizable, int timeoutMs)
            throws IOException {
        try (Socket socket = dialer.connect(url, timeoutMs)) {
            OutputStream out = socket.getOutputStream();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            out.write(FrameDescriptor.preface().byteArray());
            send(out, hello());
            UnsafeBuffer hello = receive(in, ServerHelloDecoder.TEMPLATE_ID);
            long clusterId = new ServerHelloDecoder()
                    .wrapAndApplyHeader(hello, 0, new MessageHeaderDecoder())
                    .clusterId();
            send(out, question(linearizable));
            return answer(clusterId, receive(in, MemberListReplyDecoder.TEMPLATE_ID));
        }
    }

    private static ExpandableArrayBuffer hello() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        ClientHelloEncoder hello = new ClientHelloEncoder();
        hello.wrapAndApplyHeader(buffer, Integer.BYTES, new MessageHeaderEncoder())
                .wireVersion(FrameDescriptor.WIRE_VERSION)
                .frameLengthMax(FRAME_LENGTH_MAX);
        hello.clientName("stele/" + Version.NUMBER).putCredentials(new byte[0], 0, 0);
        return framed(buffer, hello.limit());
    }

    private static ExpandableArrayBuffer question(boolean linearizable) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        MemberListRequestEncoder request = new MemberListRequestEncoder();
        request.wrapAndApplyHeader(buffer, Integer.BYTES, new MessageHeaderEncoder())
                .correlationId(1)
                .linearizable((short) (linearizable ? 1 : 0));
        return framed(buffer, request.limit());
    }

    private static ExpandableArrayBuffer framed(ExpandableArrayBuffer buffer, int limit) {
        buffer.putInt(0, limit - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        return buffer;
    }

    private static void send(OutputStream out, ExpandableArrayBuffer frame) throws IOException {
        int length = Integer.BYTES + frame.getInt(0, ByteOrder.LITTLE_ENDIAN);
        out.write(frame.byteArray(), 0, length);
        out.flush();
    }

    private static UnsafeBuffer receive(DataInputStream in, int templateId) throws IOException {
        int length = Integer.reverseBytes(in.readInt());
        if (length < MessageHeaderDecoder.ENCODED_LENGTH || length > FRAME_LENGTH_MAX) {
            throw new IOException("the response is not from a Stele peer port; check the URL");
        }
        byte[] frame = new byte[length];
        in.readFully(frame);
        UnsafeBuffer buffer = new UnsafeBuffer(frame);
        if (new MessageHeaderDecoder().wrap(buffer, 0).templateId() != templateId) {
            throw new IOException("the request was refused; check the URL's scheme and that member's log");
        }
        return buffer;
    }

    private static Answer answer(long clusterId, UnsafeBuffer frame) {
        MessageSequence reply = new MessageSequence().wrap(frame, 0, frame.capacity());
        reply.next();
        MemberListReplyDecoder list = new MemberListReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        List<MemberRecord> members = new ArrayList<>();
        int voterCount = 0;
        MemberItemDecoder item = new MemberItemDecoder();
        for (long remaining = list.memberCount(); remaining > 0; remaining--) {
            reply.next(MemberItemDecoder.TEMPLATE_ID);
            item.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            voterCount += item.learner() == 0 ? 1 : 0;
            String memberName = item.name();
            List<String> peerUrls = List.of(item.peerUrls().split(",", -1));
            members.add(new MemberRecord(item.memberId(), memberName, peerUrls, List.of()));
        }
        return new Answer(clusterId, members, voterCount);
    }
}
