package io.stele.admin.systemd;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells systemd when the start is over: once the member serves, or has had no leader for a while. So a rolling restart
 * waits for a member that catches up, and a host boots to the end without a quorum.
 */
public final class Readiness {
    private static final long LEADERLESS_NS_MAX = TimeUnit.SECONDS.toNanos(20);

    private final String socket = System.getenv(SystemdNotifier.VARIABLE);
    private volatile long ledNs = System.nanoTime();
    private boolean isWaiting = true;

    public Readiness() {
        if (socket != null) {
            Thread thread = new Thread(this::watch, "stele-readiness");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Whether systemd runs the member. */
    public boolean isSupervised() {
        return socket != null;
    }

    public void onLeader() {
        ledNs = System.nanoTime();
    }

    public void onServing() {
        SystemdNotifier.send(socket, "READY=1");
        SystemdNotifier.send(socket, "STATUS=");
    }

    public void onStopping() {
        SystemdNotifier.send(socket, "STOPPING=1");
    }

    /** The member no longer waits for a quorum. */
    public synchronized void onLaunched() {
        isWaiting = false;
    }

    private void watch() {
        for (long leftNs = LEADERLESS_NS_MAX; leftNs > 0; leftNs = ledNs + LEADERLESS_NS_MAX - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
        synchronized (this) {
            if (isWaiting) {
                SystemdNotifier.send(socket, "STATUS=waiting for a quorum");
                SystemdNotifier.send(socket, "READY=1");
            }
        }
    }
}
