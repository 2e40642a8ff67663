package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BudgetTest {
    private static final int ADDRESSES = 3;
    private static final int CONNECTIONS = 12;

    private static long fill(Budget.Holder holder) {
        long count = 0;
        while (holder.tryAdd(1)) {
            count++;
        }
        return count;
    }

    @Test
    void shouldGiveEachLevelSevenEighthsOfWhatTheOthersLeave() {
        Budget budget = new Budget(4096);
        assertEquals(4096 * 7 / 8 * 7 / 8, fill(budget.open("proxy")));
        assertEquals((3584 - 3136) * 7 / 8, fill(budget.open("proxy")));
        IntStream.range(0, 10).forEach(i -> fill(budget.open("proxy")));
        assertEquals(4096 * 7 / 8, budget.held());
        assertEquals(512 * 7 / 8 * 7 / 8, fill(budget.open(null)));
    }

    /** Members of all releases must agree on who gets a place in a replicated table. */
    @Test
    void shouldKeepTheRuleOfReleasedFeatureLevels() {
        for (long free = -3; free < 50; free++) {
            for (long held = 0; held < 400; held++) {
                assertEquals(held < 7 * free, Budget.room(held, free) > 0, held + " held, " + free + " free");
            }
        }
    }

    @Test
    void shouldNotOverflowWithoutALimit() {
        assertTrue(new Budget(Long.MAX_VALUE).open(null).tryAdd(1L << 50));
    }

    @Test
    void shouldStayWithinTheLimitAndRefuseTheLargestFirst() {
        for (int seed = 0; seed < 100; seed++) {
            search(seed);
        }
    }

    private static void search(int seed) {
        String where = "seed " + seed;
        SplittableRandom random = new SplittableRandom(seed);
        long limit = 1 + random.nextLong(2L << random.nextInt(40));
        Budget budget = new Budget(limit);
        Budget.Holder[] holders = new Budget.Holder[CONNECTIONS];
        Arrays.setAll(holders, i -> budget.open(i % ADDRESSES));
        long[] held = new long[CONNECTIONS];
        int refusalCount = 0;
        for (int step = 0; step < 500; step++) {
            int i = random.nextInt(1 + random.nextInt(CONNECTIONS));
            long amount = 1 + random.nextLong(1 + limit / 10);
            int action = random.nextInt(20);
            if (action == 0) {
                holders[i].close();
                holders[i].add(-held[i]); // as a call does that ends after its connection
                holders[i] = budget.open(i % ADDRESSES);
                held[i] = 0;
            } else if (action < 4) {
                long returned = Math.min(amount, held[i]);
                holders[i].add(-returned);
                held[i] -= returned;
            } else if (holders[i].tryAdd(amount)) {
                held[i] += amount;
                long addressMax = sevenEighths(limit - budget.held() + ofAddress(held, i));
                assertTrue(ofAddress(held, i) <= addressMax, where);
                assertTrue(held[i] <= sevenEighths(addressMax - ofAddress(held, i) + held[i]), where);
            } else {
                refusalCount++;
                long addressMax = sevenEighths(limit - budget.held() + ofAddress(held, i));
                assertTrue(held[i] + amount > sevenEighths(addressMax - ofAddress(held, i) + held[i]), where);
                for (int other = 0; other < CONNECTIONS; other++) {
                    boolean isLarger = held[other] >= held[i] && ofAddress(held, other) >= ofAddress(held, i);
                    assertFalse(isLarger && holders[other].admits(amount), where);
                }
            }
            assertEquals(Arrays.stream(held).sum(), budget.held(), where);
            assertTrue(budget.held() <= limit, where);
            Budget.Holder newcomer = budget.open("a new address");
            assertEquals(budget.held() < limit, newcomer.admits(1), where);
            newcomer.close();
        }
        assertTrue(refusalCount > 0, where);
        Arrays.stream(holders).forEach(Budget.Holder::close);
        assertEquals(0, budget.held(), where);
    }

    /** Rounded up, so that the last unit can be had. */
    private static long sevenEighths(long amount) {
        return amount - Math.floorDiv(amount, 8);
    }

    private static long ofAddress(long[] held, int connection) {
        return IntStream.range(0, CONNECTIONS)
                .filter(i -> i % ADDRESSES == connection % ADDRESSES)
                .mapToLong(i -> held[i])
                .sum();
    }
}
