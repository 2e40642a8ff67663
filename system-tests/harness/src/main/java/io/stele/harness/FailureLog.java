package io.stele.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Holds back what tests and their members print, and shows the end of it when a test fails. JUnit finds this listener
 * on the class path. {@code -Dtest.log} turns it off.
 */
public final class FailureLog implements TestExecutionListener {
    private static final int LENGTH_MAX = 1 << 20;

    private final PrintStream out = System.out;
    private final PrintStream err = System.err;
    private final Tail tail = new Tail();

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (!Boolean.getBoolean("test.log")) {
            PrintStream held = new PrintStream(tail, false, UTF_8);
            System.setOut(held);
            System.setErr(held);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String log = tail.take();
        if (result.getStatus() == TestExecutionResult.Status.FAILED && !log.isEmpty()) {
            err.println("The log of the failed test " + test.getUniqueId() + ":\n" + log);
        }
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        System.setOut(out);
        System.setErr(err);
    }

    /** The last bytes that were written. */
    private static final class Tail extends OutputStream {
        private final byte[] ring = new byte[LENGTH_MAX];
        private long position;

        @Override
        public synchronized void write(int value) {
            ring[(int) (position++ % LENGTH_MAX)] = (byte) value;
        }

        synchronized String take() {
            int end = (int) (position % LENGTH_MAX);
            String older = position < LENGTH_MAX ? "" : new String(ring, end, LENGTH_MAX - end, UTF_8);
            position = 0;
            return older + new String(ring, 0, end, UTF_8);
        }
    }
}
