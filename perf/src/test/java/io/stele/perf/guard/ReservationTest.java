package io.stele.perf.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Clock;
import io.stele.perf.load.EarlyStop;
import io.stele.perf.load.FakeStore;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.SimClock;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReservationTest {
    private static final long QUOTA = 200_000_000;

    private final SimClock clock = new SimClock();
    private final FakeStore store = new FakeStore(clock.server(0, () -> 10 * SimClock.MS));

    private Reservation reserve(boolean mayMove, double bytes) {
        store.quota(QUOTA);
        return Reservation.of(store, new StoreFootprint("p/run/", mayMove, "\\d{5}", 2, bytes), clock, note -> {});
    }

    private List<String> keys() {
        return store.keys("", "~", Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"p/run/", "p/run/00001", "p/run/ÿ"})
    void shouldRefuseOrAvoidAPrefixInUse(String foreign) {
        store.put(foreign, "theirs");
        assertThrows(BenchException.class, () -> reserve(false, 0));
        try (Reservation moved = reserve(true, 0)) {
            assertNotEquals("p/run/", moved.prefix());
        }
        assertEquals(List.of(), Cleanup.clean(store, "p/"));
        assertEquals(List.of(foreign), keys());
        assertEquals(Optional.of("theirs"), store.value(foreign));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldRemoveOnlyItsOwnKeysAndLeases(int seed) {
        Random random = new Random(seed);
        Set<String> foreign = new TreeSet<>(List.of("p/run", "p/run0"));
        long neighbour;
        try (Reservation reservation = reserve(false, 0)) {
            random.ints(15_000, 10_000, 99_999).forEach(number -> store.put("p/run/" + number, ""));
            random.ints(50, 0, 99_999).forEach(number -> foreign.add("p/run/" + number + "x"));
            foreign.forEach(key -> store.put(key, ""));
            neighbour = reservation.lease(1) + 1;
            LongStream.of(reservation.lease(0), reservation.lease(1), neighbour)
                    .forEach(id -> store.grant(id, 9).join());
        }
        assertEquals(List.copyOf(foreign), keys());
        assertEquals(List.of(neighbour), store.leases());
    }

    @Test
    void shouldLeaveKeptKeysUntilTheyAreCleaned() {
        try (Reservation fill = reserve(true, 0)) {
            store.put("p/run/00001", "");
            fill.keep();
        }
        try (Reservation later = reserve(true, 0)) {
            assertEquals("p/run/", later.prefix());
        }
        assertEquals(2, keys().size());
        assertEquals(List.of("p/run/"), Cleanup.clean(store, "p/"));
        assertEquals(List.of(), keys());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldLeaveNothingOfTwoRunsOnOnePrefix(int firstToEnd) {
        List<Reservation> runs = List.of(reserveKeys(QUOTA, 5), reserveKeys(QUOTA, 5));
        runs.get(firstToEnd).close();
        store.put("p/run/00001", "");
        runs.get(1 - firstToEnd).close();
        assertEquals(List.of(), keys());
    }

    @Test
    void shouldWriteNothingIfTheEstimateDoesNotFit() {
        assertThrows(BenchException.class, () -> reserve(false, 0.81 * QUOTA));
        assertEquals(0, store.space().used());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopBeforeTheQuotaUnlessTheStoreCompacts(boolean compacts) {
        Clock.Repetition compactions = clock.every((compacts ? 1 : 999) * SimClock.SECOND, store::compact);
        Phase puts = new Phase(
                Mix.of(Operation.PUT),
                new LoadKeys("p/run/", 11, 1, 200_000, 1),
                1,
                0,
                20 * SimClock.SECOND,
                0,
                false,
                false,
                0,
                1);
        try (compactions;
                Reservation reservation = reserve(false, 0);
                LoadRunner runner = new LoadRunner(store::connect, 1, clock, reservation)) {
            assertEquals(
                    compacts ? List.of() : List.of(EarlyStop.OUT_OF_SPACE.text()),
                    runner.measure(puts, PhaseListener.NONE).invalid());
            assertTrue(store.space().used() <= QUOTA / 5 * 4);
        }
    }

    private Reservation reserveKeys(long quota, int digits) {
        store.quota(quota);
        StoreFootprint footprint =
                new StoreFootprint("p/run/", false, LoadKeys.shape(digits), 0, 0, 99_999, 6 + digits);
        return Reservation.of(store, footprint, clock, note -> {});
    }

    /** Puts 100 new keys a second until the guard stops it, and cleans up. */
    private void fill(long quota, int digits, int valueLength) {
        Phase puts = Phase.load(new LoadKeys("p/run/", 6 + digits, 99_999, valueLength, 1), 1, 1);
        try (Reservation reservation = reserveKeys(quota, digits);
                LoadRunner runner = new LoadRunner(store::connect, 1, clock, reservation)) {
            assertEquals(
                    List.of(EarlyStop.OUT_OF_SPACE.text()),
                    runner.measure(puts, PhaseListener.NONE).invalid());
        }
    }

    @Test
    void shouldLeaveRoomForTheTombstonesOfItsCleanUp() {
        fill(4_000_000, 1000, 8);
        assertTrue(store.space().used() <= 3_200_000, store.space().toString());
    }

    @Test
    void shouldCountFreePagesWhereTheQuotaDoes() {
        store.fragment(2_000_000);
        fill(4_000_000, 5, 5000);
        assertTrue(store.space().fileLength() <= 3_200_000, store.space().toString());
    }

    @Test
    void shouldStopBeforeTheQuotaOfTheLargestMember() {
        store.publish("etcd_mvcc_db_total_size_in_use_in_bytes 2000000");
        fill(4_000_000, 5, 2000);
        assertTrue(store.space().used() <= 1_200_000, store.space().toString());
    }

    @Test
    void shouldNoticeOtherWritersWithinASecond() {
        clock.at(100 * SimClock.MS, () -> store.put("other", "x".repeat(2_000_000)));
        fill(4_000_000, 5, 50_000);
        assertTrue(store.space().used() <= 3_200_000, store.space().toString());
    }

    @Test
    void shouldRemoveAWriteThatWasStillUnderWay() {
        try (Reservation reservation = reserve(false, 0)) {
            store.put(reservation.prefix() + "00002", "");
            store.putLate(reservation.prefix() + "00001");
        }
        assertEquals(List.of(), keys());
    }

    @Test
    void shouldNotForgetTheLeasesOfAKilledRun() {
        store.grant(reserve(false, 0).lease(0), 3600).join();
        assertThrows(BenchException.class, () -> reserve(false, 0));
        Cleanup.clean(store, "p/run/");
        assertEquals(List.of(), store.leases());
    }

    @Test
    void shouldWriteNothingToAFullStore() {
        store.fragment(QUOTA);
        assertThrows(BenchException.class, () -> reserve(false, 0));
        assertEquals(0, store.space().used());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void shouldStopBeforeTheDiskReachesItsReserve(int seed) {
        Random random = new Random(seed);
        long segment = random.nextInt(200_000, 1_000_000);
        long disk = random.nextInt(5_000_000, 10_000_000);
        LongSupplier free = () -> disk - store.space().used() - (store.space().used() / segment + 1) * segment;
        Runnable publish = () -> store.publish(
                "stele_disk_reserve_bytes " + segment + "\nstele_disk_free_bytes " + Math.max(0, free.getAsLong()));
        publish.run();
        Clock.Repetition metrics = clock.every(10 * SimClock.MS, publish);
        try (metrics) {
            fill(disk, 5, random.nextInt(5000, 100_000));
        }
        assertTrue(free.getAsLong() > segment && free.getAsLong() < 0.6 * disk, free.getAsLong() + " of " + disk);
        assertThrows(BenchException.class, () -> reserve(false, (double) free.getAsLong()));
    }
}
