package io.stele.simulator.cluster;

import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.check.EventHistory;
import io.stele.simulator.cluster.check.WatchCheck;
import io.stele.simulator.cluster.check.WatchFrame;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.message.Messages;
import io.stele.simulator.workload.RequestWriter;
import io.stele.simulator.workload.WatchOptions;
import io.stele.simulator.workload.WatchSpec;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client with several watches on one connection. After a disconnect or timeout, it resumes each on another member at
 * its first incomplete revision. It sometimes stops reading.
 */
final class WatchClient implements ConnectedClient {
    private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
    private static final String NO_LEADER = "etcdserver: no leader";
    private static final long FIRST_CORRELATION_ID = 1L << 40;
    private static final long FIRST_CHOSEN_ID = 1L << 32;
    private static final int PUSHED = 0;

    /** One watch, across reconnects. */
    private static final class Watch {
        final WatchSpec spec;
        final WatchCheck check;
        long watchId;
        /** The member's applied index when the watch was last requested. */
        long requestedAtIndex;

        boolean isRequested;
        boolean isOpen;

        Watch(WatchSpec spec, WatchCheck check) {
            this.spec = spec;
            this.check = check;
        }
    }

    /** Kinds of request. */
    private enum Kind {
        CREATE,
        CANCEL,
        PROGRESS
    }

    /**
     * An unanswered request.
     *
     * @param watch null if the request is not about a single watch
     * @param ids the server's watch IDs; empty if the server chooses the ID or all watches are meant
     */
    private record PendingRequest(Kind kind, Watch watch, List<Long> ids, long sinceNs) {}

    private final ClusterWorld world;
    private final int number;
    private final WatchOptions options;
    private final SplittableRandom random;
    private final int place;
    private final EventHistory history;
    private final RequestWriter writer = new RequestWriter();
    private final List<Watch> watches = new ArrayList<>();
    private final Map<Long, PendingRequest> asked = new LinkedHashMap<>();
    private final Map<Long, Watch> byId = new LinkedHashMap<>();
    private SimMember member;
    private int installCount;
    private long sharedStepCount;
    private SimClient connection;
    private long requestCount;
    private long watchCount;
    private long notReadingUntilNs;
    private boolean isSettled;

    WatchClient(ClusterWorld world, int number) {
        this.world = world;
        this.number = number;
        options = world.options.watches;
        history = new EventHistory(world.answers.model());
        random = world.prng.stream(Decision.WATCH, number, 0);
        place = world.scheduler.add(this::turn);
        world.scheduler.set(place, world.time.nanoTime() + ClusterOptions.around(random, options.thinkNs));
    }

    private void turn() {
        long nowNs = world.time.nanoTime();
        world.scheduler.set(place, nowNs + ClusterOptions.around(random, options.thinkNs));
        receive();
        if (!hasStoppedReading() && isOverdue(nowNs)) {
            leave("has no reply from " + member);
        }
        if (connection == null) {
            world.anyUp(random).ifPresent(this::connect);
        } else if (!isSettled) {
            act(nowNs);
        }
        if (connection != null) {
            openAll();
        }
    }

    /** Stops all random actions, but still resumes its watches. */
    void settle() {
        isSettled = true;
        notReadingUntilNs = 0;
    }

    boolean isCaughtUp() {
        return watches.stream().allMatch(watch -> watch.isOpen && watch.check.isCaughtUp());
    }

    String describe() {
        StringBuilder text = new StringBuilder("\n    watcher " + number + " at " + member);
        for (Watch watch : watches) {
            String state = watch.isOpen ? " open" : watch.isRequested ? " requested" : " closed";
            text.append("\n      " + watch.check + " of " + watch.spec + state + " next " + watch.check.next());
            text.append(watch.check.isCaughtUp() ? "" : ", behind");
        }
        return text.toString();
    }

    private boolean hasStoppedReading() {
        return notReadingUntilNs > world.time.nanoTime();
    }

    private boolean isOverdue(long nowNs) {
        return !world.run.isFaultPhaseOver
                && !asked.isEmpty()
                && nowNs - asked.values().iterator().next().sinceNs > world.options.timeoutNs;
    }

    private boolean happens(int oneIn) {
        return oneIn > 0 && random.nextInt(oneIn) == 0;
    }

    private void act(long nowNs) {
        if (watches.size() < options.watchesMax && random.nextInt(3) == 0) {
            long revision = world.answers.model().revision();
            long compactRevision = world.answers.model().compactRevision();
            WatchSpec spec = WatchSpec.draw(random, world.options.workload.keyCount, revision, compactRevision);
            if (world.options.workload.hasIndexes && random.nextBoolean()) {
                spec = spec.withSelector(random);
            }
            add(spec);
        }
        if (happens(options.progressRequestOneIn)) {
            requestProgress();
        }
        if (happens(options.cancelOneIn) && !byId.isEmpty()) {
            Watch watch = any();
            log("cancels " + watch.check);
            send(writer.cancelWatch(watch.watchId).take(nextRequest(Kind.CANCEL, watch, List.of(watch.watchId))));
        }
        if (happens(options.gatherOneIn)) {
            SimMember target = member;
            world.watchers.forEach(client -> client.gatherAt(target));
        } else if (happens(options.leaveOneIn)) {
            leave("leaves " + member);
        } else if (happens(options.readPauseOneIn)) {
            notReadingUntilNs = nowNs + ClusterOptions.around(random, options.readPauseNs);
            world.coverage.note(Sometimes.WATCH_READER_STOPPED);
            log("stops reading");
        }
    }

    /** Resumes its watches at the same moment as the other clients, and replaces one by a watch of old events. */
    void gatherAt(SimMember target) {
        if (connection != null) {
            leave("moves to " + target + " with the other watchers");
        }
        if (watches.size() >= options.watchesMax) {
            forget(watches.get(0));
        }
        long oldest = Math.max(1, world.answers.model().compactRevision());
        long start = random.nextLong(oldest, world.answers.model().revision() + 1);
        add(WatchSpec.of(new byte[0], new byte[1], start, random.nextBoolean())); // all keys
        connect(target);
        openAll();
    }

    private void add(WatchSpec spec) {
        String name = "watch " + number + "." + ++watchCount;
        watches.add(new Watch(spec, new WatchCheck(name, spec, history, world.coverage)));
    }

    private Watch any() {
        return new ArrayList<>(byId.values()).get(random.nextInt(byId.size()));
    }

    private void requestProgress() {
        List<Long> ids = random.nextBoolean() || byId.isEmpty() ? List.of() : List.of(any().watchId, any().watchId);
        send(writer.progressOf(ids).take(nextRequest(Kind.PROGRESS, null, ids)));
    }

    /** Resumes the closed watches at their next revisions. */
    private void openAll() {
        for (Watch watch : watches) {
            if (!watch.isRequested && !watch.isOpen) {
                watch.isRequested = true;
                watch.requestedAtIndex = member.applied();
                boolean isChosen = random.nextInt(4) == 0;
                boolean isTaken = isChosen && !byId.isEmpty() && random.nextInt(4) == 0;
                long wantedId = isTaken ? any().watchId : isChosen ? FIRST_CHOSEN_ID + requestCount : 0;
                long id = nextRequest(Kind.CREATE, watch, wantedId == 0 ? List.of() : List.of(wantedId));
                log("asks " + member + " for " + watch.check + " of " + watch.spec + " from revision "
                        + watch.check.next());
                send(writer.watch(watch.spec, wantedId, watch.check.next()).take(id));
            }
        }
    }

    private long nextRequest(Kind kind, Watch watch, List<Long> ids) {
        long id = FIRST_CORRELATION_ID * (number + 1) + ++requestCount;
        asked.put(id, new PendingRequest(kind, watch, ids, world.time.nanoTime()));
        return id;
    }

    private void send(byte[] request) {
        world.trace.fold(request);
        connection.send(new UnsafeBuffer(request), 0, request.length);
        member.wake(world.time.nanoTime() + world.options.cycleNs);
    }

    private void connect(SimMember newMember) {
        member = newMember;
        installCount = member.tracked.installCount();
        sharedStepCount = member.node().nodeAgent().sharedWatchStepCount();
        connection = member.connect();
        member.connectedClients.add(this);
    }

    private void leave(String why) {
        log(why);
        connection.cut();
        member.wake(world.time.nanoTime());
        lose();
    }

    @Override
    public void lose() {
        if (member != null) {
            member.connectedClients.remove(this);
        }
        for (Watch watch : watches) {
            if (watch.isOpen) {
                world.coverage.note(Sometimes.WATCH_RESUMED);
            }
            close(watch);
        }
        connection = null;
        member = null;
        asked.clear();
        byId.clear();
    }

    private static void close(Watch watch) {
        watch.isRequested = false;
        watch.isOpen = false;
        watch.check.onLost();
    }

    @Override
    public SimClient connection() {
        return connection;
    }

    @Override
    public void receive() {
        if (connection != null && !hasStoppedReading()) {
            ConnectedClient.super.receive();
        }
    }

    private WatchCheck.MemberRevisions memberRevisions() {
        var machine = member.node().machine();
        return new WatchCheck.MemberRevisions(machine.revision(), machine.compactRevision());
    }

    @Override
    public void onFrame(byte[] frame) {
        world.trace.fold(frame);
        if (member.node().nodeAgent().sharedWatchStepCount() > sharedStepCount) {
            sharedStepCount = member.node().nodeAgent().sharedWatchStepCount();
            world.coverage.note(Sometimes.WATCH_HISTORY_SHARED);
        }
        MessageSequence m = Messages.of(frame);
        m.next();
        switch (m.templateId()) {
            case WatchCreatedReplyDecoder.TEMPLATE_ID -> onCreated(m);
            case WatchCanceledReplyDecoder.TEMPLATE_ID -> onCanceled(m);
            case WatchProgressReplyDecoder.TEMPLATE_ID -> onProgress(m);
            case WatchEventsDecoder.TEMPLATE_ID -> onEvents(WatchFrame.read(frame));
            case ErrorReplyDecoder.TEMPLATE_ID ->
                onError(CanonicalReply.correlationId(frame), CanonicalReply.errorText(frame));
            default -> throw protocol("message " + m.templateId());
        }
    }

    private void onError(long correlationId, String error) {
        if (error.startsWith(ApiError.RANGE_NOT_INDEXED.text())
                || error.startsWith(ApiError.FEATURE_LEVEL_TOO_LOW.text())) {
            Watch watch = taken(correlationId, Kind.CREATE).watch;
            requireMissingIndex(watch, error);
            forget(watch);
        } else {
            leave("is refused by " + member + ": " + error);
        }
    }

    private void requireMissingIndex(Watch watch, String error) {
        if (watch.spec.selector() == null
                || !world.answers.lackedIndexSince(watch.requestedAtIndex, watch.spec.key(), watch.spec.end())) {
            throw protocol(watch.check + " of " + watch.spec + " has an index, but got: " + error);
        }
    }

    private Violation protocol(String message) {
        return new Violation("watch protocol", "watcher " + number + " at " + member + ": " + message);
    }

    private PendingRequest taken(long correlationId, Kind... kinds) {
        PendingRequest request = asked.remove(correlationId);
        if (request == null || !List.of(kinds).contains(request.kind)) {
            throw protocol("reply to " + correlationId + ", which was not requested");
        }
        return request;
    }

    private void onCreated(MessageSequence m) {
        var d = decode(m, new WatchCreatedReplyDecoder()::wrap);
        PendingRequest request = taken(d.correlationId(), Kind.CREATE);
        Watch watch = request.watch;
        boolean isOther = !request.ids.isEmpty() && request.ids.get(0) != d.watchId();
        if (isOther || byId.containsKey(d.watchId()) || watch.spec.refusal() != null) {
            throw protocol(
                    watch.check + " of " + watch.spec + " was created as " + d.watchId() + ", expected " + request.ids);
        }
        watch.isRequested = false;
        watch.isOpen = true;
        watch.watchId = d.watchId();
        byId.put(watch.watchId, watch);
        watch.check.onCreated(d.revision(), memberRevisions());
        log(watch.check + " is " + watch.watchId + " at " + member + ", at revision " + d.revision());
    }

    private void onCanceled(MessageSequence m) {
        var d = decode(m, new WatchCanceledReplyDecoder()::wrap);
        long watchId = d.watchId();
        long compactRevision = d.compactRevision();
        long correlationId = d.correlationId();
        String reason = d.reason();
        if (correlationId == PUSHED) {
            onEnded(watchId, compactRevision, reason);
            return;
        }
        PendingRequest request = taken(correlationId, Kind.CREATE, Kind.CANCEL);
        if (request.kind == Kind.CREATE) {
            onRefused(request, request.watch, reason);
        } else if (watchId != request.ids.get(0)) {
            throw protocol("cancellation of " + watchId + ", but the request was for " + request.ids);
        } else if (byId.containsKey(watchId)) { // possibly a newer watch with the same ID
            Watch ended = byId.get(watchId);
            log(ended.check + " was cancelled as requested");
            world.coverage.note(Sometimes.WATCH_CANCELED);
            forget(ended);
        }
    }

    private void onRefused(PendingRequest request, Watch watch, String reason) {
        boolean isTaken = !request.ids.isEmpty() && byId.containsKey(request.ids.get(0));
        String expected = watch.spec.refusal() != null ? watch.spec.refusal() : isTaken ? DUPLICATE_ID : null;
        if (!reason.equals(expected)) {
            throw protocol(watch.check + " of " + watch.spec + " was refused: " + reason + ", expected: " + expected);
        }
        world.coverage.note(Sometimes.WATCH_REFUSED);
        if (reason.equals(DUPLICATE_ID)) {
            watch.isRequested = false;
        } else {
            forget(watch);
        }
    }

    private void forget(Watch watch) {
        byId.remove(watch.watchId, watch);
        watches.remove(watch);
        close(watch);
    }

    /** The server cancelled a watch, which the client then resumes. */
    private void onEnded(long watchId, long compactRevision, String reason) {
        Watch watch = byId.remove(watchId);
        if (watch == null) {
            throw protocol("cancellation of watch " + watchId + ", which does not exist");
        }
        log(watch.check + " was cancelled by " + member + ": "
                + (compactRevision > 0 ? "compacted " + compactRevision : reason));
        if (compactRevision > 0) {
            watch.check.onCompacted(compactRevision, memberRevisions());
        } else if (reason.startsWith(ApiError.INDEX_DROPPED.text())) {
            requireMissingIndex(watch, reason);
            world.coverage.note(Sometimes.WATCH_ENDED_BY_INDEX_DROP);
        } else if (reason.equals(NO_LEADER) && watch.spec.requireLeader()) {
            world.coverage.note(Sometimes.WATCH_WITHOUT_LEADER);
        } else if (reason.equals(ApiError.UNHEALTHY.text()) && member.rot.isDamaged()) {
            world.coverage.note(Sometimes.WATCH_ENDED_BY_ROT);
        } else if (reason.equals(ApiError.UNHEALTHY.text()) && member.mayBeReplica) {
            world.coverage.note(Sometimes.REPLICA_ENDED_WATCH);
        } else if (reason.contains(ApiError.USER_NAME_EMPTY.text()) && world.options.authChangeNs > 0) {
            log(watch.check + " was opened before authentication was enabled");
        } else {
            throw protocol(watch.check + " was cancelled: " + reason);
        }
        close(watch);
    }

    private void onProgress(MessageSequence m) {
        var d = decode(m, new WatchProgressReplyDecoder()::wrap);
        boolean isSynced = d.synced() == 1;
        List<Long> about;
        if (d.correlationId() == PUSHED) {
            Watch watch = byId.get(d.watchId());
            if (watch == null || !watch.spec.progressNotify() || !isSynced) {
                throw protocol("progress of " + d.watchId() + ", which did not request it");
            }
            world.coverage.note(Sometimes.WATCH_PROGRESS_NOTIFIED);
            about = List.of(d.watchId());
        } else {
            List<Long> ids = taken(d.correlationId(), Kind.PROGRESS).ids;
            about = ids.isEmpty() ? new ArrayList<>(byId.keySet()) : ids;
            world.coverage.note(isSynced ? Sometimes.WATCH_PROGRESS_REQUESTED : Sometimes.WATCH_PROGRESS_BEHIND);
        }
        for (long watchId : about) {
            Watch watch = byId.get(watchId);
            if (watch != null) {
                watch.check.onProgress(d.revision(), isSynced, memberRevisions());
            }
        }
        log("gets progress up to revision " + d.revision() + (isSynced ? "" : ", unsynced"));
    }

    private void onEvents(WatchFrame frame) {
        if (world.trace.isRead()) {
            log("gets " + frame.events().size() + " events up to revision " + frame.revision()
                    + (frame.isFragment() ? ", a fragment," : "") + " for " + frame.watchIds());
        }
        if (frame.watchIds().size() > 1) {
            world.coverage.note(Sometimes.WATCH_EVENT_FOR_SEVERAL);
        }
        if (member.tracked.installCount() > installCount) {
            world.coverage.note(Sometimes.WATCH_ACROSS_SNAPSHOT);
        }
        if (member.mayBeReplica) {
            world.coverage.note(
                    member.tracked.installCount() > installCount
                            ? Sometimes.REPLICA_SENT_EVENTS_ACROSS_SNAPSHOT
                            : Sometimes.REPLICA_SENT_EVENTS);
        }
        WatchCheck.MemberRevisions memberRevisions = memberRevisions();
        for (long watchId : frame.watchIds()) {
            Watch watch = byId.get(watchId);
            if (watch == null) {
                throw protocol("events for watch " + watchId + ", which does not exist");
            }
            world.coverage.add(Total.EVENTS, frame.events().size());
            watch.check.onEvents(frame, memberRevisions);
        }
    }

    private void log(String line) {
        if (world.trace.isRead()) {
            world.log("watcher " + number + ": " + line);
        }
    }
}
