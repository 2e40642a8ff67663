package io.stele.perf.kubernetes;

import com.google.protobuf.ByteString;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.gateway.mvccpb.KeyValue;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Schedule;
import io.stele.perf.load.Supervisor;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Writes, lists and watches objects on one server as kube-apiserver does. */
public final class KubernetesRun implements AutoCloseable {
    /** The phases, in order. */
    public enum Phase {
        /** Creates all objects, under watches that started before. */
        CREATE,
        /** Updates each object once, beside lists and compactions. */
        UPDATE,
        /** Lists without other load. */
        LIST,
        /** Deletes a tenth of the objects. */
        DELETE;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The workload.
     *
     * @param prefix of all resources
     * @param objects of all resources together
     * @param valueLength bytes of an object
     * @param watchers of pods; events have one
     * @param inFlight concurrent writes
     * @param pageLimit objects per page of a paged list
     * @param lists of each kind, run without other load
     * @param firstLease of the consecutive lease IDs
     * @param compacts whether the run may compact the whole store
     */
    public record Plan(
            String prefix,
            int objects,
            int valueLength,
            int watchers,
            int inFlight,
            int pageLimit,
            int lists,
            long firstLease,
            boolean compacts) {}

    static final String COMPACT_KEY = "compact_rev_key";
    private static final String BOOKMARK = "bookmark";
    private static final long BOOKMARK_INTERVAL_MS = 100;
    private static final long COMPACT_INTERVAL_MS = 2_000;
    private static final long LIST_PAUSE_MS = 500;
    private static final long EVENT_TTL_SECONDS = 3_600;
    /** The number of events that share a lease, as in the API server. */
    private static final int LEASED_OBJECTS_MAX = 1_000;

    private static final int STALE_INTERVAL = 100;
    private static final int STALE_GENERATION = 1_000;
    private static final int DELETED_INTERVAL = 10;
    private static final long QUIET_MAX_NS = TimeUnit.SECONDS.toNanos(120);

    private final Plan plan;
    private final ObjectBytes bytes;
    private final WriteLog log;
    private final Differences differences = new Differences();
    private final Map<String, ConcurrentHistogram> histograms = new LinkedHashMap<>();
    private final Map<String, Double> rates = new LinkedHashMap<>();
    private final ApiServer writer;
    private final ApiServer reader;
    private final List<ApiServer> watchServers = new ArrayList<>();
    private final List<ObjectWatch> watches = new ArrayList<>();
    private final ObjectLists lists;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicLong lastRevision = new AtomicLong();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "api-server-clock");
        thread.setDaemon(true);
        return thread;
    });
    private final Supervisor supervisor;
    private long compactVersion;
    private long compactNext;

    /** How many leases a run of so many objects grants. */
    static int leaseCount(int objects) {
        return 2 * (objects / LEASED_OBJECTS_MAX + 1);
    }

    /** The server must have no objects under the plan's prefix. */
    public KubernetesRun(Plan plan, String endpoint, Access access, Supervisor supervisor) throws InterruptedException {
        this.supervisor = supervisor;
        this.plan = plan;

        bytes = new ObjectBytes(plan.prefix(), plan.valueLength());
        log = new WriteLog(plan.objects());
        writer = new ApiServer(endpoint, access);
        reader = new ApiServer(endpoint, access);
        lists = new ObjectLists(reader, bytes, plan.objects(), differences);
        ByteString prefix = ByteString.copyFromUtf8(plan.prefix());
        RangeResponse before = Pacing.await(reader.list(prefix, ObjectBytes.end(prefix), 1, 0));
        long fromRevision = before.getHeader().getRevision() + 1;
        for (int i = 0; i <= plan.watchers(); i++) {
            ApiServer server = new ApiServer(endpoint, access);
            watchServers.add(server);
            Resource resource = i < plan.watchers() ? Resource.PODS : Resource.EVENTS;
            watches.add(new ObjectWatch(server, bytes, resource, fromRevision, differences, time(BOOKMARK)));
        }
    }

    /** Runs one phase, and returns when the watchers have seen all its writes or the run has stopped. */
    public void run(Phase phase) {
        watches.forEach(watch -> watch.lag(time("watch lag of " + phase.label() + "s")));
        var bookmarks = clock.scheduleAtFixedRate(
                () -> watches.forEach(ObjectWatch::askForBookmark),
                BOOKMARK_INTERVAL_MS,
                BOOKMARK_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        supervisor.run(() -> perform(phase));
        bookmarks.cancel(false);
    }

    private void perform(Phase phase) throws IOException, InterruptedException {
        switch (phase) {
            case CREATE -> {
                grantLeases(0);
                measure(phase, plan.objects(), object -> write(object, 0, phase));
            }
            case UPDATE -> update();
            case LIST -> supervisor.observe(phase.label(), this::list);
            case DELETE ->
                measure(
                        phase,
                        (plan.objects() - 1) / DELETED_INTERVAL + 1,
                        i -> write(i * DELETED_INTERVAL, WriteLog.DELETED, phase));
        }
        awaitWatches();
    }

    private void update() throws InterruptedException {
        grantLeases(1);
        time(Phase.UPDATE.label()); // its row comes before those of the lists
        compactNext = lastRevision.get();
        CompletableFuture<Void> over = new CompletableFuture<>();
        Future<?> lister = Pacing.beside(() -> listUntil(over));
        var compactor = clock.scheduleWithFixedDelay(
                this::compact, COMPACT_INTERVAL_MS, COMPACT_INTERVAL_MS, TimeUnit.MILLISECONDS);
        try {
            measure(Phase.UPDATE, plan.objects(), i -> {
                int object = (int) (i * 7_919L % plan.objects());
                return i % STALE_INTERVAL == 0
                        ? updateStale(object).thenCompose(refused -> write(object, 1, Phase.UPDATE))
                        : write(object, 1, Phase.UPDATE);
            });
        } finally {
            compactor.cancel(false);
            over.complete(null);
        }
        Pacing.await(lister, plan.objects() / plan.pageLimit() + 2);
        Pacing.await(clock.submit(this::throwIfFailed)); // runs after a compaction that is under way
    }

    private void list() throws InterruptedException {
        for (int i = 0; i < plan.lists(); i++) {
            lists.paged(plan.pageLimit(), time("page"), time("paged list"));
            lists.full(time("full list"));
        }
    }

    private void measure(Phase phase, int count, IntFunction<CompletableFuture<?>> write) throws InterruptedException {
        long stored =
                phase == Phase.DELETE ? 0 : Permit.storedBytes(bytes.key(0).size(), plan.valueLength());
        var load = new Supervisor.Load(stored, "a write failed", (number, dueNs) -> write.apply((int) number));
        PhaseResult result = supervisor.measure(phase.label(), Schedule.closed(plan.inFlight(), count), load);
        rates.put(phase.label(), result.throughput());
    }

    private CompletableFuture<Void> write(int object, int generation, Phase phase) {
        Histogram times = time(phase.label());
        long leaseId =
                Resource.of(object) == Resource.EVENTS ? firstLease(generation) + object / LEASED_OBJECTS_MAX : 0;
        ByteString key = bytes.key(object);
        long sentNs = System.nanoTime();
        long revision = log.revision(object);
        CompletableFuture<TxnResponse> answer;
        if (generation == WriteLog.DELETED) {
            answer = writer.delete(key, revision);
        } else if (revision == 0) {
            answer = writer.create(key, bytes.value(object, generation, sentNs), leaseId);
        } else {
            answer = writer.update(key, revision, bytes.value(object, generation, sentNs), leaseId);
        }
        return answer.thenAccept(response -> {
            times.recordValue(System.nanoTime() - sentNs);
            onWritten(object, generation, response);
        });
    }

    private void onWritten(int object, int generation, TxnResponse response) {
        long revision = response.getHeader().getRevision();
        if (!response.getSucceeded()) {
            differences.add("object " + object + " was not as it was left");
        } else if (!log.add(object, generation, revision)) {
            differences.add("two writes at revision " + revision);
        }
        lastRevision.accumulateAndGet(revision, Math::max);
    }

    /** An update with a stale revision, which must fail and return the current version. */
    private CompletableFuture<Void> updateStale(int object) {
        ByteString value = bytes.value(object, STALE_GENERATION, System.nanoTime());
        return writer.update(bytes.key(object), log.revision(object) - 1, value, 0)
                .thenAccept(response -> checkRefusal(object, response));
    }

    private void checkRefusal(int object, TxnResponse response) {
        if (response.getSucceeded()) {
            differences.add("an update of a stale version succeeded: object " + object);
            return;
        }
        RangeResponse found = response.getResponses(0).getResponseRange();
        KeyValue now = found.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : found.getKvs(0);
        if (now.getModRevision() != log.revision(object)
                || bytes.generation(object, now.getValue()) != log.generation(object)) {
            differences.add("a rejected update did not return the latest version: object " + object);
        }
    }

    private long firstLease(long generation) {
        return plan.firstLease() + generation * (plan.objects() / LEASED_OBJECTS_MAX + 1);
    }

    private void grantLeases(long generation) throws InterruptedException {
        for (long id = firstLease(generation); id < firstLease(generation + 1); id++) {
            Pacing.await(writer.grant(id, EVENT_TTL_SECONDS));
        }
    }

    private void listUntil(CompletableFuture<Void> over) throws InterruptedException {
        while (!over.isDone()) {
            lists.paged(plan.pageLimit(), time("page beside updates"), time("paged list beside updates"));
            lists.full(time("full list beside updates"));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LIST_PAUSE_MS));
        }
    }

    /** Like the API server's compactor: compacts to the previous call's revision, unless another server was first. */
    private void compact() {
        if (!plan.compacts()) {
            return;
        }
        try {
            long revision = compactNext;
            TxnResponse turn = writer.claimCompaction(
                            ByteString.copyFromUtf8(plan.prefix() + COMPACT_KEY), compactVersion, lastRevision.get())
                    .join();
            compactNext = turn.getHeader().getRevision();
            if (!turn.getSucceeded()) {
                compactVersion =
                        turn.getResponses(0).getResponseRange().getKvs(0).getVersion();
                return;
            }
            compactVersion++;
            long beginNs = System.nanoTime();
            watches.forEach(watch -> watch.compacted(revision));
            writer.compact(revision).join();
            time("compact").recordValue(System.nanoTime() - beginNs);
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    private void throwIfFailed() {
        if (failure.get() != null) {
            throw new BenchException("a write failed: " + Reason.of(failure.get()), failure.get());
        }
    }

    private synchronized ConcurrentHistogram time(String what) {
        return histograms.computeIfAbsent(what, name -> Pacing.latencies());
    }

    private void awaitWatches() throws InterruptedException {
        Pacing.await(
                QUIET_MAX_NS,
                () -> watches.stream().allMatch(watch -> watch.lastRevision() >= log.newest(watch.resource())));
    }

    /** Checks all lists and events against the writes, unless the run has stopped. */
    public void verify() {
        supervisor.run(() -> {
            lists.full(time("last list"));
            watches.forEach(watch -> watch.verify(log));
            lists.verify(log);
        });
    }

    boolean hasDifferences() {
        return !differences.list().isEmpty();
    }

    /** Adds the figures so far, and the differences that have been seen. */
    public synchronized void report(Findings findings) {
        findings.figure("objects", Figures.count(plan.objects()) + " of " + plan.valueLength() + " B");
        rates.forEach((phase, rate) -> findings.figure(phase + " rate", Figures.count(rate) + "/s"));
        histograms.forEach(findings::latency);
        findings.figure("paged lists expired", Figures.count(lists.expiredCount()));
        differences.list().forEach(findings::difference);
    }

    @Override
    public void close() {
        clock.shutdownNow();

        watches.forEach(ObjectWatch::close);
        watchServers.forEach(ApiServer::close);
        reader.close();
        writer.close();
    }
}
