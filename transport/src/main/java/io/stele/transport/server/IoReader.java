package io.stele.transport.server;

import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.port.Caller;
import org.agrona.DirectBuffer;

/**
 * Answers reads on the I/O thread that has received them. The node gives each such thread one, and only that thread
 * calls it. Each request that it takes gets one call of {@link Client#reply}, or is passed to the node.
 */
public interface IoReader {
    /** Takes no request. */
    IoReader NONE = new IoReader() {
        @Override
        public boolean offer(
                Client client,
                Caller caller,
                long receivedNs,
                long timeoutNs,
                DirectBuffer frame,
                int offset,
                int length) {
            return false;
        }

        @Override
        public boolean doWork() {
            return false;
        }
    };

    /** A client's connection, as its I/O thread sees it. */
    interface Client {
        long id();

        /** Whether the connection takes a whole reply of this length now. */
        boolean canReply(long correlationId, int length);

        /** Sends the only frame of a reply. */
        void reply(DirectBuffer frame, int length);

        /**
         * False if the node's queue is full. The reader then gets another turn when there is room. The read passes even
         * if its caller is among the {@link HeldWriters}, because other clients' reads would wait behind it.
         */
        boolean passToNode(Caller caller, long receivedNs, long timeoutNs, DirectBuffer frame, int length);
    }

    /** Creates the reader of the calling thread. */
    interface Factory {
        /**
         * Returns a new reader.
         *
         * @param wakeReader has {@link IoReader#doWork} called soon; any thread
         * @param wakeNode has the node run a duty cycle soon
         */
        IoReader open(Runnable wakeReader, Runnable wakeNode);
    }

    /**
     * Offers a well-formed request; false if it is for the node. A probe is answered during the call, without {@link
     * Client#canReply}. A read is copied, and waits for {@link #doWork}.
     *
     * @param receivedNs as {@link ClientLink#receivedNs}
     * @param timeoutNs as {@link ClientLink#timeoutNs}
     */
    boolean offer(
            Client client, Caller caller, long receivedNs, long timeoutNs, DirectBuffer frame, int offset, int length);

    /** Answers reads for a bounded time. If true, the thread reads its sockets and then calls it again. */
    boolean doWork();
}
