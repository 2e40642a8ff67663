package io.stele.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.index.AbsentKeyIndex;
import io.stele.machine.MachineFixture;
import io.stele.machine.model.Request;
import io.stele.node.platform.BackgroundBudget;
import io.stele.node.state.BackgroundWork.Need;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The writes pay for many steps of the sweep in one duty cycle, but not for a long cycle. */
final class BackgroundWorkTest {
    @AutoClose
    private final MachineFixture member = new MachineFixture().withExtents();

    private long nowNs;
    private long stepNs;
    private final BackgroundWork work =
            new BackgroundWork(new BackgroundBudget(0), this::advanceClock, TimeUnit.SECONDS.toNanos(5));

    @BeforeEach
    void oweASweep() {
        work.restart(new OpenState(member.store(), new AbsentKeyIndex(), member.machine()));
        for (int i = 0; i < 2000; i++) {
            member.ask(Request.put("k" + i % 10, "v"));
        }
        member.ask(new Request.Compact(member.machine().revision()));
    }

    @Test
    void shouldTakeAllQuickStepsThatAreOwedInOneCycle() {
        work.doWork(false, Need.SPACE, nowNs);
        assertFalse(member.machine().sweep().isCompacting());
    }

    @Test
    void shouldSpreadSlowStepsOverCyclesWithoutARest() {
        stepNs = TimeUnit.MILLISECONDS.toNanos(20);
        work.doWork(false, Need.SPACE, nowNs);
        assertEquals(0, member.machine().sweep().stretchCount());
        while (member.machine().sweep().isCompacting()) {
            assertTrue(work.doWork(false, Need.SPACE, nowNs) > 0);
        }
    }

    private long advanceClock() {
        nowNs += stepNs;
        return nowNs;
    }
}
