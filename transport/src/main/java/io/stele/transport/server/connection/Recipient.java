package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.limit.ClientBudget;

/** A connection that receives the node's replies: a socket or an in-process connection. */
interface Recipient {
    long id();

    /** Set once, by {@link ConnectionTable}. */
    void id(long value);

    /** The account of the client behind this connection. Any thread. */
    ClientBudget.Holder holder();

    NetworkLoop loop();

    /** The node's end of the connection. */
    Egress egress();

    /** The longest frame that this client accepts. */
    int clientFrameLengthMax();

    /**
     * Takes a filled buffer from the node, on the network thread. Its last frame continues in {@code tail}, unless that
     * is null.
     */
    void write(ByteBuf buffer, SharedBytes tail);

    /** Continues deferred work. Called when replies were sent or the ingress ring has capacity. */
    void resume();

    /** Closes the connection from the server's side, on the network thread. */
    void goodbye(GoodbyeReason reason, String text);
}
