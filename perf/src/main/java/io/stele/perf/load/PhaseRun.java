package io.stele.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * Runs one phase of any load, until every operation has succeeded, failed or been given up. Times count from
 * the phase's beginning.
 *
 * <p>Closed loop: every slot keeps one operation under way. Open loop: the caller's thread starts operation n at {@code
 * n / rate}, late where no slot is free, and its latency counts from when it was due. A stall is thus charged to every
 * operation that it delayed.
 */
final class PhaseRun {
    static final long NO_TICKET = -1;
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_MAX_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long INTERRUPTED_DRAIN_MAX_NS = TimeUnit.SECONDS.toNanos(2);

    /** A phase that only its total limits ends after so long without a success. */
    private static final long STALL_MAX_NS = TimeUnit.SECONDS.toNanos(60);

    private static final long PARK_MIN_NS = 60_000; // what a short parkNanos takes at least
    private static final int UNSENT_GROUPS_MAX = 10_000;

    private final Schedule schedule;
    private final Mix mix;
    private final Clock clock;
    private final Ledger ledger;
    private final GeneratorWatch generator;
    private final List<Slot> slots = new ArrayList<>();
    private final AtomicLong tickets = new AtomicLong();
    private final AtomicInteger working = new AtomicInteger();
    private final Queue<Slot> parked = new ConcurrentLinkedQueue<>();
    private final ManyToOneConcurrentArrayQueue<Slot> free;
    private final long endNs;
    private volatile long beginNs;
    private long expectedNs;
    private boolean isInterrupted;
    private volatile boolean isOutOfSpace;
    private volatile boolean isEnough;

    PhaseRun(
            Schedule schedule,
            Mix mix,
            IntFunction<Slot.Requests> requests,
            Clock clock,
            Permit permit,
            Ledger.Listener listener) {
        this.schedule = schedule;
        this.mix = mix;
        this.clock = clock;
        ledger = new Ledger(mix, (long) Math.ceil(schedule.rate()), listener);
        endNs = schedule.durationNs();
        free = new ManyToOneConcurrentArrayQueue<>(Math.max(2, schedule.slots()));
        for (int i = 0; i < schedule.slots(); i++) {
            slots.add(new Slot(this, requests.apply(i), ledger, permit));
        }
        free.addAll(slots);
        generator = new GeneratorWatch(clock);
    }

    /** An interrupt ends the phase early. The result says so, and the thread's flag is cleared. */
    PhaseResult run() {
        ledger.begin(clock.epochMs());
        beginNs = clock.nanoTime();
        Clock.Repetition seconds = clock.every(SECOND_NS, () -> ledger.closeInterval(nowNs()));
        long lengthNs;
        long unsent;
        try (seconds) {
            beginNs = clock.nanoTime(); // starting the timer is no part of the first operation
            lengthNs = openLoop() ? offerOpen() : offerClosed();
            isEnough = true;
            generator.onOffered(nowNs());
            drain();
            unsent = openLoop() ? chargeUnsent(lengthNs) : 0;
        }
        ledger.closeInterval(nowNs());
        PhaseResult.Counts counts = new PhaseResult.Counts(0, 0, 0, 0, unsent, 0);
        for (Slot slot : slots) {
            counts = counts.plus(slot.counts());
            lengthNs = Math.max(lengthNs, slot.lastSuccessNs());
        }
        PhaseResult result = ledger.result(lengthNs, counts);
        return result.stoppedBy(isOutOfSpace ? EarlyStop.OUT_OF_SPACE : null)
                .stoppedBy(isInterrupted ? EarlyStop.INTERRUPTED : null)
                .withInvalid(generator.reasons(
                        result.offered(), schedule.slots(), result.seconds(), result.isBehind(), result.service()));
    }

    /** Returns for how long load was offered. */
    private long offerClosed() {
        for (int i = 0; i < slots.size() && goesOn(); i++) {
            working.incrementAndGet();
            slots.get(i).drive();
        }
        while (goesOn() && nowNs() < endNs) {
            if (working.get() == 0) {
                return slots.stream().mapToLong(Slot::lastEndNs).max().orElseThrow();
            }
            sleepUntil(Math.min(endNs, nowNs() + TICK_NS));
            resumeParked();
        }
        return Math.min(nowNs(), endNs);
    }

    /** Returns the time up to which operations were due. Those that are late may be sent for one more timeout. */
    private long offerOpen() {
        long planned = schedule.total();
        boolean isBacklogged = false;
        while (tickets.get() < planned) {
            long dueNs = dueNs(tickets.get());
            if (schedule.isOver().getAsBoolean()) {
                return Math.min(nowNs(), dueNs);
            }
            if (!goesOn() || nowNs() - Phase.TIMEOUT_NS > endNs) {
                return isBacklogged || !(isInterrupted || isOutOfSpace) ? Math.min(nowNs(), dueNs(planned)) : dueNs;
            }
            if (nowNs() < dueNs) {
                isBacklogged = false;
                sleepUntil(Math.min(dueNs, nowNs() + TICK_NS));
            } else if (free.peek() == null) {
                isBacklogged = true;
                sleepUntil(nowNs() + PARK_MIN_NS);
            } else {
                generator.onSent(isBacklogged ? 0 : nowNs() - dueNs);
                working.incrementAndGet();
                free.remove().startDue(tickets.getAndIncrement(), dueNs);
            }
        }
        return dueNs(planned);
    }

    private long dueNs(long ticket) {
        return (long) (ticket * 1e9 / schedule.rate());
    }

    private boolean goesOn() {
        look();
        boolean isCounted = endNs == Schedule.UNLIMITED && schedule.total() != Schedule.UNLIMITED;
        boolean isStalled = isCounted && expectedNs - ledger.lastSuccessNs() > STALL_MAX_NS;
        return !isInterrupted && !isOutOfSpace && !isStalled;
    }

    /** Checks for an interrupt, and for a pause since the last check. */
    private void look() {
        long nowNs = nowNs();
        generator.onAwake(nowNs - expectedNs);
        expectedNs = nowNs;
        isInterrupted |= Thread.interrupted();
    }

    private void sleepUntil(long timeNs) {
        expectedNs += Math.max(0, timeNs - nowNs());
        clock.parkUntil(beginNs + timeNs);
    }

    private void drain() {
        long sinceNs = nowNs();
        for (look(); working.get() > 0; look()) {
            if (nowNs() - sinceNs >= (isInterrupted ? INTERRUPTED_DRAIN_MAX_NS : DRAIN_MAX_NS)) {
                slots.forEach(Slot::abandon);
            }
            resumeParked();
            sleepUntil(nowNs() + TICK_NS);
        }
    }

    /** Records the operations that were due before that time and never sent, and returns their number. */
    private long chargeUnsent(long lengthNs) {
        long due = Math.min(schedule.total(), Math.round(lengthNs / 1e9 * schedule.rate()));
        long unsent = Math.max(0, due - tickets.get());
        long group = unsent / UNSENT_GROUPS_MAX + 1;
        for (long ticket = tickets.get(); ticket < due; ticket += group) {
            ledger.onLost(mix.pick(LoadKeys.mix(ticket)), nowNs() - dueNs(ticket), Math.min(group, due - ticket));
        }
        return unsent;
    }

    /** A slot that failed goes on at the next tick: an unreachable server is asked 50 times a second, not a million. */
    private void resumeParked() {
        for (int i = parked.size(); i > 0; i--) {
            parked.remove().drive();
        }
    }

    boolean openLoop() {
        return schedule.openLoop();
    }

    long nowNs() {
        return clock.nanoTime() - beginNs;
    }

    /** The number of a closed loop's next operation, or {@link #NO_TICKET} where the phase has enough. */
    long nextTicket() {
        if (isEnough || schedule.isOver().getAsBoolean()) {
            return NO_TICKET;
        }
        long ticket = tickets.getAndIncrement();
        return ticket < schedule.total() ? ticket : NO_TICKET;
    }

    void onOutOfSpace() {
        isOutOfSpace = true;
        isEnough = true;
    }

    /** A closed-loop slot has finished. */
    void retire() {
        working.decrementAndGet();
    }

    /** A closed-loop slot continues at the next tick. */
    void park(Slot slot) {
        parked.add(slot);
    }

    /** An open-loop slot is free again. */
    void release(Slot slot) {
        free.add(slot);
        working.decrementAndGet();
    }
}
