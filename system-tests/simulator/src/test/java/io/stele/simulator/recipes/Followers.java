package io.stele.simulator.recipes;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.MemberItemEncoder;
import io.stele.protocol.codec.MemberListReplyEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.protocol.codec.ProbeReplyEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Shows the {@link Store}'s one node to a client in cluster mode as three voters. Member N is at 127.0.0.N. The node
 * answers for all of them, so a follower can be slow, but its state is never behind.
 */
final class Followers {
    static final int LEADER_ID = 1;
    static final int VOTER_COUNT = 3;

    private static final String NETWORK = "127.0.0.";

    private Followers() {}

    static int memberAt(String host) {
        return Integer.parseInt(host.substring(NETWORK.length()));
    }

    /** The node's reply as this member would give it. */
    static byte[] replyOf(int memberId, byte[] frame) {
        HeapBuffer reply = new HeapBuffer();
        reply.putBytes(0, frame);
        int length = switch (RequestFrame.templateId(reply, 0)) {
            case ProbeReplyEncoder.TEMPLATE_ID -> probe(memberId, reply);
            case MemberListReplyEncoder.TEMPLATE_ID -> members(reply);
            default -> frame.length;
        };
        return Arrays.copyOf(reply.byteArray(), length);
    }

    private static int probe(int memberId, HeapBuffer reply) {
        ProbeReplyDecoder original = new ProbeReplyDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder());
        ByteBuffer voters = ByteBuffer.allocate(VOTER_COUNT * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        if (memberId == LEADER_ID && original.votersLength() > 0) {
            for (int id = 1; id <= VOTER_COUNT; id++) {
                voters.putLong(id);
            }
        }
        return new ProbeReplyEncoder()
                .wrap(reply, MessageHeaderEncoder.ENCODED_LENGTH)
                .memberId(memberId)
                .putVoters(voters.array(), 0, voters.position())
                .limit();
    }

    private static int members(HeapBuffer reply) {
        int limit = new MemberListReplyEncoder()
                .wrap(reply, MessageHeaderEncoder.ENCODED_LENGTH)
                .memberCount(VOTER_COUNT)
                .leaderId(LEADER_ID)
                .limit();
        for (int id = 1; id <= VOTER_COUNT; id++) {
            limit = new MemberItemEncoder()
                    .wrapAndApplyHeader(reply, limit, new MessageHeaderEncoder())
                    .memberId(id)
                    .learner((short) 0)
                    .replica((short) 0)
                    .name("m" + id)
                    .peerUrls("http://" + NETWORK + id + ":2380")
                    .clientUrls("http://" + NETWORK + id + ":2379")
                    .limit();
        }
        return limit;
    }
}
