package io.stele.transport.server.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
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
        assertTrue(count(() -> neighbour.tryHoldWatch(CHARGE)) * CHARGE > LIMIT / 12);
    }

    @Test
    void shouldLetAProxyTakeMostAndStillServeItsClientsAndOtherAddresses() {
        ClientBudget.Holder first = budget.open(address(1));
        assertTrue(count(() -> budget.open(address(1)).tryHoldLasting(CHARGE)) * CHARGE > LIMIT * 3 / 4);
        assertTrue(count(() -> first.tryHold(CHARGE)) * CHARGE > LIMIT / 11);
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
        for (int i = 0; i < 10; i++) {
            ClientBudget.Holder leaking = large.open(address(1));
            total += count(() -> leaking.tryHoldWatch(1));
        }
        assertFalse(large.open(address(1)).tryHoldWatch(1));
        assertTrue(total < ClientBudget.WATCHES_MAX, total + " watches");
        assertTrue(large.open(address(2)).tryHoldWatch(1));
    }

    @Test
    void shouldAdmitConnectionsBesideAnAddressThatHoldsAllItCanInRequests() {
        assertTrue(count(() -> budget.open(address(1)).tryHold(CHARGE)) > 0);
        assertTrue(budget.open(address(2)).tryHoldLasting(100 * CHARGE));
    }

    @Test
    void shouldChargeNothingForARefusalAndReturnEverythingAtTheClose() {
        ClientBudget.Holder holder = budget.open(address(1));
        assertFalse(holder.tryHoldWatch(LIMIT * 7 / 10), "it would fit as a request");
        assertEquals(0, budget.bytes());
        int count = count(() -> holder.tryHoldWatch(CHARGE));
        holder.close();
        holder.releaseWatch(CHARGE);
        ClientBudget.Holder next = budget.open(address(1));
        assertEquals(count, count(() -> next.tryHoldWatch(CHARGE)));
    }
}
