package io.stele.transport.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class ClientBudgetTest {
    private static final long LIMIT = 16_000_000;
    private static final long CHARGE = 1000;

    private final ClientBudget budget = new ClientBudget(LIMIT);

    private static InetAddress address(int number) {
        return new InetSocketAddress("127.0." + (number >> 8) + "." + (number & 255), 1).getAddress();
    }

    private static int count(BooleanSupplier charge) {
        int count = 0;
        while (charge.getAsBoolean()) {
            count++;
        }
        return count;
    }

    @Test
    void shouldRefuseALeakingConnectionAndServeOthersOfItsAddress() {
        ClientBudget.Holder leaking = budget.open(address(1));
        assertTrue(count(() -> leaking.tryHoldLasting(CHARGE)) * CHARGE > LIMIT / 2);
        assertTrue(count(() -> leaking.tryHold(CHARGE)) > 0, "it can still make requests");
        ClientBudget.Holder neighbour = budget.open(address(1));
        assertTrue(count(() -> neighbour.tryHoldWatch(CHARGE)) * CHARGE > LIMIT / 10);
    }

    @Test
    void shouldLetAProxyTakeMostAndStillServeItsClientsAndOtherAddresses() {
        ClientBudget.Holder first = budget.open(address(1));
        assertTrue(count(() -> budget.open(address(1)).tryHoldLasting(CHARGE)) * CHARGE > LIMIT * 4 / 5);
        assertTrue(count(() -> first.tryHold(CHARGE)) * CHARGE > LIMIT / 10);
        assertTrue(budget.open(address(2)).tryHoldLasting(100 * CHARGE));
    }

    @Test
    void shouldKeepRoomForTheRequestsOfAFleetThatHasFilledTheBudget() {
        List<ClientBudget.Holder> fleet = new ArrayList<>();
        do {
            fleet.add(budget.open(address(fleet.size())));
        } while (fleet.get(fleet.size() - 1).tryHoldLasting(10 * CHARGE));
        assertTrue(budget.bytes() > LIMIT * 86 / 100);
        fleet.forEach(client -> assertTrue(client.tryHold(CHARGE)));
    }

    @Test
    void shouldLeaveWatchesToOthersWhateverTheHeap() {
        ClientBudget large = new ClientBudget(Long.MAX_VALUE);
        int total = 0;
        for (int i = 0; i < 5; i++) {
            ClientBudget.Holder leaking = large.open(address(1));
            total += count(() -> leaking.tryHoldWatch(1));
        }
        assertFalse(large.open(address(1)).tryHoldWatch(1));
        assertTrue(total < ClientBudget.WATCHES_MAX, total + " watches");
        assertTrue(large.open(address(2)).tryHoldWatch(1));
    }

    /** A refusal implies that every larger holder of the address is refused too, and nothing is left behind. */
    @Test
    void shouldRefuseTheLargestFirstAndStayWithinTheLimit() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            ClientBudget.Holder[] holders = new ClientBudget.Holder[12];
            long[] held = new long[holders.length];
            for (int i = 0; i < holders.length; i++) {
                holders[i] = budget.open(address(i % 3));
            }
            int refusals = 0;
            for (int step = 0; step < 2000; step++) {
                int i = random.nextInt(1 + random.nextInt(holders.length));
                long length = random.nextLong(1, LIMIT / 50);
                if (random.nextInt(100) == 0) {
                    holders[i].close();
                    holders[i].release(held[i]); // as a call does that ends after its connection
                    holders[i] = budget.open(address(i % 3));
                    held[i] = 0;
                } else if (holders[i].tryHold(length)) {
                    held[i] += length;
                } else {
                    refusals++;
                    for (int other = i % 3; other < holders.length; other += 3) {
                        assertFalse(held[other] >= held[i] && holders[other].tryHold(length), "seed " + seed);
                    }
                }
                assertTrue(budget.bytes() <= LIMIT, "seed " + seed);
            }
            assertTrue(refusals > 0, "seed " + seed);
            List.of(holders).forEach(ClientBudget.Holder::close);
            assertEquals(0, budget.bytes(), "seed " + seed);
        }
    }
}
