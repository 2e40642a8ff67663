package io.stele.transport.peer;

/**
 * Decides which of the media driver's socket reads reach the kernel. The driver reads every socket in each duty cycle,
 * so most of its system calls would find nothing.
 *
 * <p>Where the driver spins on a thread of its own, every read passes.
 */
final class SocketReads {
    /** The sockets that a run of the driver reads, each until it is empty once. */
    enum Scope {
        NONE,
        /** Those at which the {@link SocketWatcher} has seen a packet arrive. */
        NOTIFIED,
        /** The same, but only once: see {@link SocketWatcher#takeHasJustSlept}. */
        NOTIFIED_ONCE,
        /** Also those at which it has never seen one, because it may be unable to watch them. */
        UNWATCHED,
        ALL
    }

    private Scope scope;
    private long run;
    private boolean isWatched;
    private boolean hasArrivals;
    private boolean hasWatcherRun;

    /** The state of one socket. */
    final class Socket {
        private long emptyInRun = -1;
        private boolean isEmpty;
        private boolean wasNotified;

        boolean mayRead() {
            if (scope == null || (scope != Scope.NONE && !isEmpty)) {
                return true;
            }
            return emptyInRun != run && (scope == Scope.ALL || (scope == Scope.UNWATCHED && !wasNotified));
        }

        void onRead(boolean wasEmpty) {
            isEmpty = wasEmpty || (scope == Scope.NOTIFIED_ONCE && wasNotified);
            emptyInRun = wasEmpty ? run : -1;
        }

        /** A report of the {@link DriverThread}, which says nothing about the polling thread's watcher. */
        void onReadable() {
            isEmpty = false;
        }

        /** The new watch may fail, so the socket counts as unwatched until it reports a packet. */
        void onWatchBegun() {
            wasNotified = false;
        }

        void onArrival() {
            isEmpty = false;
            wasNotified = true;
            isWatched = true;
            hasWatcherRun = true;
            hasArrivals = true;
        }
    }

    Socket newSocket() {
        return new Socket();
    }

    /** Whether arrivals are reported; known from the first one. */
    boolean isWatched() {
        return isWatched;
    }

    /** Whether a packet has arrived since the last run that read. */
    boolean hasArrivals() {
        return hasArrivals;
    }

    /**
     * The scope of a periodic run, which finds the packets that were not reported. A watcher that has reported a packet
     * since the last such run is running, and so reports those at its other sockets too.
     *
     * @param hasWaited see {@link SocketWatcher#takeHasWaited}
     */
    Scope takePeriodicScope(boolean hasWaited) {
        Scope periodic = hasWatcherRun || hasWaited ? Scope.UNWATCHED : Scope.ALL;
        hasWatcherRun = false;
        return periodic;
    }

    /** @param newScope null if the driver has a thread of its own */
    void beginRun(Scope newScope) {
        run++;
        scope = newScope;
        hasArrivals &= newScope == Scope.NONE;
    }

    void endRun() {
        scope = null;
    }
}
