package io.stele.client.internal.connection;

import io.stele.client.Outcome;
import io.stele.client.ReplyHandler;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Authenticator;
import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.codec.ErrorCode;
import org.agrona.DirectBuffer;

/** Closes a new connection unless its member answers a linearizable read. */
final class QuorumCheck implements ReplyHandler {
    private final ClientCore client;
    private final MemberConnection connection;
    private final boolean acceptsDenial;
    private final Runnable onPassed;

    /** With {@code acceptsDenial}, a member also passes if it refuses the client's token, which says nothing of it. */
    QuorumCheck(ClientCore client, MemberConnection connection, boolean acceptsDenial, Runnable onPassed) {
        this.client = client;
        this.connection = connection;
        this.acceptsDenial = acceptsDenial;
        this.onPassed = onPassed;
    }

    void start() {
        if (connection.sendReserved(new HeapBuffer(client.writer().memberList(true)), this) < 0) {
            connection.close();
        }
    }

    @Override
    public void onReply(long token, DirectBuffer buffer, int offset, int length) {
        ReplyReader reader = new ReplyReader(client.headers);
        end(reader.leaderId(reader.begin(connection.identity(), buffer, offset, length)) != 0);
    }

    @Override
    public void onFailure(long token, ErrorCode code, Outcome outcome, String text) {
        end(acceptsDenial && Authenticator.isDenial(text));
    }

    private void end(boolean hasPassed) {
        if (hasPassed) {
            onPassed.run();
        } else {
            connection.close();
        }
    }
}
