package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CycleQuotaTest {
    private final CycleQuota quota = new CycleQuota(900);

    @Test
    void shouldLetOneKindOfWorkUseTheWholeCycle() {
        quota.onCycle(1000);
        assertFalse(quota.isUsedUp(1000, 1899));
        assertTrue(quota.isUsedUp(1000, 1900));
    }

    @Test
    void shouldLeaveAThirdToWorkThatBeginsLate() {
        quota.onCycle(1000);
        assertFalse(quota.isUsedUp(5000, 5299));
        assertTrue(quota.isUsedUp(5000, 5300));
    }
}
