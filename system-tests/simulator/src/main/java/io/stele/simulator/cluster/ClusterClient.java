package io.stele.simulator.cluster;

import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import io.stele.simulator.workload.Workload;
import io.stele.transport.server.sim.SimClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client that sends requests, and switches to another member when its member stops or a request times out. The
 * outcome of its unanswered requests is then unknown.
 */
final class ClusterClient implements ConnectedClient {
    private final ClusterWorld world;
    private final int number;
    private final Workload workload;
    private final SplittableRandom random;
    private final int slot;

    /** Unanswered calls, oldest first. */
    private final Map<Long, Call> waiting = new LinkedHashMap<>();

    private SimMember member;
    private SimClient connection;
    private long callCount;
    private boolean isStopped;
    private boolean waitsForEver;
    private Consumer<Call> listener = call -> {};

    ClusterClient(ClusterWorld world, int number) {
        this.world = world;
        this.number = number;
        workload = new Workload(world.options.workload);
        random = world.prng.stream(Decision.CLIENT, number, 0);
        slot = world.scheduler.add(this::turn);
        world.scheduler.set(slot, world.time.nanoTime() + random.nextLong(world.options.thinkNs));
    }

    /** A client that sends only the requests that it is given. */
    static ClusterClient passive(ClusterWorld world, int number) {
        ClusterClient client = new ClusterClient(world, number);
        client.stop();
        return client;
    }

    private void turn() {
        long nowNs = world.time.nanoTime();
        if (isOverdue(nowNs)) {
            world.coverage.note(Sometimes.CALL_ABANDONED);
            cut();
        }
        if (!isStopped) {
            ensureConnected();
        }
        if (!isStopped && connection != null && waiting.size() < world.options.workload.pipelineMax) {
            long call = callCount++;
            SplittableRandom stream = world.prng.stream(Decision.WORKLOAD, number, call);
            long revision = world.answers.model().revision();
            send(correlationId -> workload.next(correlationId, stream, revision));
        }
        int cutOneIn = world.options.workload.cutOneIn;
        if (!requiresReply() && cutOneIn > 0 && random.nextInt(cutOneIn) == 0) {
            cut();
        }
        world.scheduler.set(slot, nowNs + ClusterOptions.around(random, world.options.thinkNs));
    }

    /** In the recovery phase, every request must get a reply. */
    private boolean requiresReply() {
        return waitsForEver || world.run.isFaultPhaseOver;
    }

    private boolean isOverdue(long nowNs) {
        return !requiresReply()
                && !waiting.isEmpty()
                && nowNs - waiting.values().iterator().next().invokedNs > world.options.timeoutNs;
    }

    /** Connects to a random member unless it is connected; false if no member is up. */
    boolean ensureConnected() {
        return ensureConnected(random);
    }
    /** Likewise, with the caller's random numbers. */
    boolean ensureConnected(SplittableRandom chooser) {
        if (connection == null) {
            world.anyUp(chooser).ifPresent(this::connect);
        }
        return connection != null;
    }

    void connect(SimMember newMember) {
        member = newMember;
        connection = member.connect();
        member.connectedClients.add(this);
    }

    /** Stops generating requests. */
    void stop() {
        isStopped = true;
    }

    /** Disables timeouts and random disconnects. */
    void waitForEver() {
        waitsForEver = true;
    }

    /** Sets the callback for completed calls. */
    void listener(Consumer<Call> newListener) {
        listener = newListener;
    }

    boolean isQuiet() {
        return waiting.isEmpty();
    }

    String describe() {
        return waiting.isEmpty() ? "" : "\n    client " + number + " at " + member + " waits for " + waiting.values();
    }

    SimMember member() {
        return member;
    }

    Call send(LongFunction<Call> maker) {
        Call call = maker.apply(world.nextCorrelationId());
        call.invokedNs = world.time.nanoTime();
        world.answers.onInvoked(call, member.oldestServedIndex());
        if (call.mayWrite()) {
            world.situations.onWrite(member);
        }
        world.trace.fold(call.correlationId);
        if (world.trace.isRead()) {
            world.log("client " + number + " sends " + member + " " + call);
        }
        waiting.put(call.correlationId, call);
        connection.caller(call.identity.caller()).send(new UnsafeBuffer(call.request), 0, call.request.length);
        member.wake(world.time.nanoTime() + world.options.cycleNs);
        return call;
    }

    Call send(RequestWriter request, String text) {
        return send(id -> request.call(id, text));
    }

    @Override
    public SimClient connection() {
        return connection;
    }

    @Override
    public void onFrame(byte[] frame) {
        world.trace.fold(frame);
        Call call = waiting.get(CanonicalReply.correlationId(frame));
        if (call == null) {
            throw new Violation(
                    "answers",
                    "client " + number + " got a reply to " + CanonicalReply.correlationId(frame)
                            + ", which is not pending");
        }
        call.frames.add(frame);
        if (!CanonicalReply.isPartial(frame)) {
            waiting.remove(call.correlationId);
            call.returnedNs = world.time.nanoTime();
            if (world.trace.isRead()) {
                String error = CanonicalReply.errorText(frame);
                world.log("client " + number + " is answered by " + member + " " + call
                        + (error == null ? "" : ": " + error));
            }
            if (member.mayBeReplica && !call.mayWrite() && CanonicalReply.errorText(frame) == null) {
                world.coverage.note(Sometimes.REPLICA_SERVED_READ);
            }
            if (world.hasOneTimeline()) {
                world.answers.onAnswered(call);
            }
            listener.accept(call);
        }
    }

    /** Ends the connection from this side. */
    void cut() {
        if (connection != null) {
            world.coverage.note(Sometimes.CLIENT_CUT);
            connection.cut();
            member.wake(world.time.nanoTime());
            lose();
        }
    }

    @Override
    public void lose() {
        for (Call call : waiting.values()) {
            call.outcome = Call.Outcome.UNKNOWN;
        }
        waiting.clear();
        if (member != null) {
            member.connectedClients.remove(this);
        }
        connection = null;
        member = null;
    }
}
