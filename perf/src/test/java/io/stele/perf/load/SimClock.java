package io.stele.perf.load;

import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Time that passes only while its one thread is parked. */
public final class SimClock implements Clock {
    public static final long MS = 1_000_000;
    public static final long SECOND = 1000 * MS;
    public static final long EPOCH_MS = 1_800_000_000_000L;

    private record Event(long timeNs, long number, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::timeNs).thenComparingLong(Event::number));
    private long nowNs;
    private long cpuNs;
    private long eventCount;

    public void at(long timeNs, Runnable task) {
        events.add(new Event(timeNs, eventCount++, task));
    }

    /** The generator's process stands still. */
    public void pause(long lengthNs) {
        nowNs += lengthNs;
    }

    /** The generator's thread computes. */
    public void work(long lengthNs) {
        nowNs += lengthNs;
        cpuNs += lengthNs;
    }

    /** A server that takes requests one after the other, and whose replies then travel for a while. */
    public Executor server(long serviceNs, LongSupplier delayNs) {
        AtomicLong freeNs = new AtomicLong();
        return reply -> at(freeNs.updateAndGet(free -> Math.max(free, nowNs) + serviceNs) + delayNs.getAsLong(), reply);
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return EPOCH_MS + nowNs / MS;
    }

    @Override
    public void parkUntil(long timeNs) {
        while (!events.isEmpty() && events.peek().timeNs <= timeNs) {
            nowNs = Math.max(nowNs, events.peek().timeNs);
            events.remove().task.run();
        }
        nowNs = Math.max(nowNs, timeNs);
    }

    @Override
    public Repetition every(long periodNs, Runnable task) {
        Runnable repeated = new Runnable() {
            @Override
            public void run() {
                task.run();
                at(nowNs + periodNs, this);
            }
        };
        at(nowNs + periodNs, repeated);
        return () -> events.removeIf(event -> event.task.equals(repeated));
    }

    @Override
    public Map<Long, Long> threadCpuNs() {
        return Map.of(1L, cpuNs);
    }
}
