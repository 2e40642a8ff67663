package io.stele.transport.server.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.agrona.DirectBuffer;

/** A further protocol on a client port, detected by a connection's first bytes. */
public interface PortProtocol {
    /** Whether the bytes seen so far are this protocol's. */
    enum Match {
        YES,
        NO,
        /** More bytes are needed to decide. */
        MORE
    }

    /** Looks at the first {@code length} bytes of a connection; called again as more arrive. */
    Match sniff(DirectBuffer bytes, int length);

    /**
     * Takes the connection over, on its network thread. {@code received} holds all that was read so far and is the
     * new owner's to release. On a TLS port it is empty instead, and those bytes arrive through the pipeline once
     * auto-read is on. Add handlers at the end of the pipeline, behind those of TLS.
     */
    void adopt(Channel channel, ByteBuf received);
}
