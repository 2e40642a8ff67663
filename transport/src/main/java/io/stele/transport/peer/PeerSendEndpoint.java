package io.stele.transport.peer;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.LangUtil;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The driver's end of what goes to one address. A host answers a packet for a port on which nobody listens, and the
 * kernel says so with the next call on the socket; the driver passes over that. Here it is passed on: a peer whose
 * process has ended is known about a packet later, while its silence would be noticed much later.
 *
 * <p>What comes back tells that there is room to send again, or that a packet was lost: that too must end a sleep.
 */
final class PeerSendEndpoint extends SendChannelEndpoint {
    private final Consumer<InetSocketAddress> absences;
    private final Function<DatagramChannel, Runnable> sockets;
    private final SocketReads.Socket reads;
    private Runnable closing = () -> {};

    /**
     * What is told is told on the driver's thread.
     *
     * @param absences told of an address on which nobody listens, each time that it shows
     * @param sockets told of the socket; gives what is to be run before it is closed
     */
    PeerSendEndpoint(
            UdpChannel channel,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            Consumer<InetSocketAddress> absences,
            Function<DatagramChannel, Runnable> sockets,
            SocketReads reads) {
        super(channel, statusIndicator, context);
        this.absences = absences;
        this.sockets = sockets;
        this.reads = reads.newSocket();
    }

    @Override
    public void openChannel() {
        super.openChannel();
        closing = sockets.apply(sendDatagramChannel);
    }

    @Override
    public void close() {
        closing.run();
        super.close();
    }

    @Override
    public int send(ByteBuffer buffer) {
        try {
            return sendDatagramChannel.isConnected() ? sendDatagramChannel.write(buffer) : 0;
        } catch (PortUnreachableException e) {
            absences.accept(udpChannel().remoteData());
        } catch (IOException e) {
            onSendError(e, connectAddress, errorHandler);
        }
        return 0;
    }

    @Override
    public InetSocketAddress receive(ByteBuffer buffer) {
        InetSocketAddress source = reads.mayRead() ? read(buffer) : null;
        if (source == null) {
            reads.onEmpty();
        }
        return source;
    }

    private InetSocketAddress read(ByteBuffer buffer) {
        buffer.clear();
        try {
            return receiveDatagramChannel.isOpen() ? (InetSocketAddress) receiveDatagramChannel.receive(buffer) : null;
        } catch (PortUnreachableException e) {
            absences.accept(udpChannel().remoteData());
        } catch (ClosedChannelException e) {
            // it is being closed: nothing comes any more
        } catch (IOException e) {
            LangUtil.rethrowUnchecked(e);
        }
        return null;
    }
}
