package io.stele.server;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a thread yield the CPU to others on Linux, where Java's thread priorities have no effect. */
final class LowPriority {
    private static final Logger LOG = LoggerFactory.getLogger(LowPriority.class);

    /** A tenth of a normal share. With less, a garbage collection could wait long for such a thread on a busy host. */
    private static final int NICE = 10;

    private static final int PRIO_PROCESS = 0;
    private static final int CALLING_THREAD = 0;

    /** A thread with this policy does not preempt others when it wakes. */
    private static final int SCHED_BATCH = 3;

    private LowPriority() {}

    /** Lowers the priority of the calling thread permanently, and of the threads that it starts afterwards. */
    static void apply() {
        if (!LinuxPageCache.INSTANCE.load(true)) { // it tells whether JNA works here
            return;
        }
        try {
            LinuxPageCache.bindToLibc(Libc.class);
        } catch (ReflectiveOperationException e) {
            LOG.debug("cannot bind the calls that set a thread's priority", e);
            return;
        }
        // A thread that is already nicer is refused, which is as good.
        int niceResult = Libc.setpriority(PRIO_PROCESS, CALLING_THREAD, NICE);
        int policyResult = Libc.sched_setscheduler(CALLING_THREAD, SCHED_BATCH, new int[1]);
        if (niceResult != 0 || policyResult != 0) {
            LOG.debug(
                    "cannot lower the priority of thread {}",
                    Thread.currentThread().getName());
        }
    }

    @SuppressWarnings("checkstyle:MethodName")
    private static final class Libc {
        private Libc() {}

        static native int setpriority(int which, int who, int nice);

        static native int sched_setscheduler(int thread, int policy, int[] parameters);
    }
}
