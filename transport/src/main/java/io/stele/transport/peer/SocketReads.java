package io.stele.transport.peer;

/**
 * Decides which of the media driver's socket reads reach the kernel. The driver moves one datagram per duty cycle and
 * reads every socket in each, so most of its system calls would find nothing.
 *
 * <p>Where the driver has a thread of its own, no run begins and every read passes.
 */
final class SocketReads {
    private static final long UNRESTRICTED = 0;

    private long runCount;
    private long run = UNRESTRICTED;
    private boolean isSendOnly;

    /** The state of one socket. */
    final class Socket {
        private long emptyInRun = -1;

        boolean mayRead() {
            return !isSendOnly && (run == UNRESTRICTED || emptyInRun != run);
        }

        void onEmpty() {
            emptyInRun = run;
        }
    }

    Socket newSocket() {
        return new Socket();
    }

    /** Until {@link #endRun}, a socket is read until it is empty once, or with {@code sendOnly} not at all. */
    void beginRun(boolean sendOnly) {
        run = ++runCount;
        isSendOnly = sendOnly;
    }

    void endRun() {
        run = UNRESTRICTED;
        isSendOnly = false;
    }
}
