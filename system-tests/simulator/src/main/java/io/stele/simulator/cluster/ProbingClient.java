package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.message.Messages.decode;

import io.stele.protocol.ReadConfirmation;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.message.CanonicalReply;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import io.stele.simulator.workload.Workload;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client that confirms its own reads by {@link ReadConfirmation}, as the Java client does. Unlike that client, it
 * reads at any member, however unfit, and accepts a result that is older than one it has seen. So it tests the rule
 * alone.
 * Each probe arrives after its own delay. The client also writes the keys that it reads. While there is a deposed
 * leader, it writes through the new leader and often reads at the deposed one.
 */
final class ProbingClient {
    private static final int WRITER_NUMBER = 520;
    private static final int WRITE_ONE_IN = 3;
    private static final int LATE_ONE_IN = 8;
    private static final int REACHES_NEW_LEADER_ONE_IN = 4;

    /** A read wakes every member, so quicker ones would take most of a run's time. */
    private static final long THINK_NS_MIN = 25 * MS_NS;

    private final ClusterWorld world;
    private final SplittableRandom random;
    private final Workload workload;
    private final ClusterClient writer;
    private final Map<SimMember, Link> links = new HashMap<>();

    /** The rounds whose reads have no verdict yet, and to which the answers of later rounds apply too. */
    private final List<Round> open = new ArrayList<>();

    private long roundCount;

    ProbingClient(ClusterWorld world) {
        this.world = world;
        random = world.prng.stream(Decision.READ, 0, 0);
        workload = new Workload(world.options.workload);
        writer = ClusterClient.passive(world, WRITER_NUMBER);
        writer.listener(write -> read()); // when followers are most likely to lag
        world.clients.add(writer);
    }

    void schedule() {
        long thinkNs = Math.max(THINK_NS_MIN, deposedLeader().isPresent() ? 0 : world.options.thinkNs);
        world.scheduler.once(world.time.nanoTime() + ClusterOptions.around(random, thinkNs), this::turn);
    }

    private void turn() {
        if (world.run.isFaultPhaseOver) {
            return;
        }
        schedule();
        boolean hasDeposedLeader = deposedLeader().isPresent();
        if (hasDeposedLeader && writer.member() != world.leader()) {
            writer.cut();
            writer.connect(world.leader());
        }
        if ((hasDeposedLeader || random.nextInt(WRITE_ONE_IN) == 0) && writer.ensureConnected() && writer.isQuiet()) {
            writer.send(id -> workload.hotWrite(id, random));
        } else {
            read();
        }
    }

    private void read() {
        List<SimMember> up = world.up();
        if (up.isEmpty()) {
            return;
        }
        Round round = new Round(deposedLeader()
                .filter(deposed -> random.nextBoolean())
                .orElseGet(() -> up.get(random.nextInt(up.size()))));
        if (round.reader.isLeader()
                && round.reader != world.leader()
                && random.nextInt(REACHES_NEW_LEADER_ONE_IN) > 0) {
            up.remove(world.leader()); // its answer alone would show the client that the read is stale
        }
        for (SimMember member : up) {
            Link link = links.computeIfAbsent(member, Link::new);
            long delayNsMax = random.nextInt(LATE_ONE_IN) == 0 ? 4 * MS_NS * world.options.electionMs : MS_NS;
            world.scheduler.once(
                    world.time.nanoTime() + Prng.logUniform(random, delayNsMax / 100, delayNsMax),
                    () -> round.arriveAt(link));
        }
    }

    /** A member that still considers itself the leader, although another one leads in a later term. */
    private Optional<SimMember> deposedLeader() {
        SimMember leader = world.leader();
        return world.members.stream()
                .filter(member -> member != leader && member.isLeader())
                .findFirst();
    }

    /** One read, and its probes. */
    private final class Round {
        private final SimMember reader;
        private final Call call;
        private final long number = ++roundCount;
        private Link readersLink;

        Round(SimMember reader) {
            this.reader = reader;
            call = workload.hotRead(world.nextCorrelationId(), random, true);
            call.identity = AuthUser.anyIdentity(world, random);
            call.invokedNs = world.time.nanoTime();
            world.answers.onInvoked(call, reader.applied());
            if (world.trace.isRead()) {
                world.log("the probing client sends " + reader + " " + call);
            }
        }

        void arriveAt(Link link) {
            if (link.connection == null) {
                return;
            }
            link.send(
                    new RequestWriter().probe().call(world.nextCorrelationId(), "probe"),
                    probe -> onProbeAnswered(link, probe.frames.get(0)));
            if (link.member == reader) {
                readersLink = link;
                open.add(this);
                link.send(call, read -> onResult());
            }
            link.member.runIoThread();
        }

        private void onProbeAnswered(Link link, byte[] frame) {
            SimMember member = link.member;
            ProbeReplyDecoder reply = decode(frame, new ProbeReplyDecoder()::wrapAndApplyHeader);
            if (world.trace.isRead()) {
                world.log(member + " answers the probe for #" + call.correlationId + ": " + reply);
            }
            UnsafeBuffer voters = new UnsafeBuffer(new byte[0]);
            reply.wrapVoters(voters);
            boolean confirms = reply.confirms() != 0;
            if (member == reader) {
                call.leastIndex = confirms ? reply.commitIndex() : 0;
            }
            if (voters.capacity() > 0 && reply.commitIndex() < call.invokedAtIndex) {
                world.coverage.note(Sometimes.DEPOSED_LEADER_PROBED);
            }
            link.confirmation.onLeader(number, reply.memberId(), reply.origin(), reply.raftTerm(), confirms, voters);
            for (Link other : links.values()) {
                other.confirmation.onMember(number, reply.memberId(), reply.origin(), reply.raftTerm(), confirms);
            }
            decide();
            open.removeIf(Round::isDecidedByLaterAnswers);
        }

        private boolean isDecidedByLaterAnswers() {
            ReadConfirmation.Verdict verdict = readersLink.confirmation.verdict(number);
            if (verdict == ReadConfirmation.Verdict.STANDS) {
                decide();
            }
            return verdict != ReadConfirmation.Verdict.OPEN || readersLink.connection == null;
        }

        private void onResult() {
            world.answers.onAnswered(call);
            decide();
        }

        private void decide() {
            if (call.outcome != Call.Outcome.ANSWERED || call.wasRefused || call.isConfirmed) {
                return;
            }
            if (world.ports.letsReadStand(readersLink.confirmation.verdict(number))) {
                call.returnedNs = world.time.nanoTime();
                world.answers.onConfirmed(call);
                world.coverage.note(Sometimes.READ_STOOD_AT_LEADER);
            }
        }
    }

    private record Pending(Call call, Consumer<Call> listener) {}

    /** The connection to one process. */
    private final class Link implements ConnectedClient {
        private final SimMember member;
        private final Map<Long, Pending> pending = new HashMap<>();
        private final ReadConfirmation confirmation = new ReadConfirmation();
        private SimClient connection;

        Link(SimMember member) {
            this.member = member;
            connection = member.connect();
            member.connectedClients.add(this);
        }

        void send(Call call, Consumer<Call> listener) {
            pending.put(call.correlationId, new Pending(call, listener));
            member.send(connection.caller(call.identity.caller()), call.request);
        }

        @Override
        public SimClient connection() {
            return connection;
        }

        @Override
        public void onFrame(byte[] frame) {
            world.trace.fold(frame);
            long correlationId = CanonicalReply.correlationId(frame);
            Pending request = pending.get(correlationId);
            if (request == null) {
                throw new Violation("answers", member + " replied to " + correlationId + ", which is not pending");
            }
            request.call.frames.add(frame);
            if (!CanonicalReply.isPartial(frame)) {
                pending.remove(correlationId);
                request.listener.accept(request.call);
            }
        }

        @Override
        public void lose() {
            connection = null;
            member.connectedClients.remove(this);
            links.remove(member);
        }
    }
}
