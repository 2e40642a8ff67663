package io.stele.simulator.cluster;

import static io.stele.simulator.message.Messages.decode;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftStatus;
import io.stele.node.peer.MessageReader;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.check.TrackedMember;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.Identity;
import io.stele.simulator.workload.RequestWriter;
import io.stele.simulator.workload.Workload;
import io.stele.transport.server.IoReader;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;

/**
 * Runs I/O threads of one process in the middle of its node thread's work, and the other way round.
 *
 * <ul>
 *   <li>In a duty cycle that applies entries, a read runs before and after every access to the key index.
 *   <li>Or the whole cycle runs within a read: after it has loaded the view, before or after one of its lookups.
 *   <li>A probe runs whenever a Raft message leaves.
 * </ul>
 */
final class InterleavedReads {
    private static final int WITHIN_READ_ONE_IN = 4;

    private enum Mode {
        OFF,
        READS_WITHIN_CYCLE,
        CYCLE_WITHIN_READ
    }

    private final ClusterWorld world;
    private final TrackedMember member;
    private final IntSupplier cycle;
    private final SplittableRandom random;
    private final Workload workload;
    private final DirectReader reader;
    private final DirectReader prober;
    private final Call probe = new RequestWriter().probe().call(1, "probe");
    private final List<Call> hits = new ArrayList<>();
    private final MessageReader messages = new MessageReader();
    private Mode mode = Mode.OFF;
    private int accessesBeforeCycle;
    private int workCount;

    /** @param cycle runs one duty cycle of the node, and returns its work count */
    InterleavedReads(ClusterWorld world, TrackedMember member, IntSupplier cycle, IoReader.Factory readers) {
        this.world = world;
        this.member = member;
        this.cycle = cycle;
        random = world.prng.stream(Decision.READ, 1L + member.number, member.bootNumber());
        workload = new Workload(world.options.workload);
        long connectionId = member.host.connect().caller(Identity.ROOT.caller()).connectionId();
        reader = new DirectReader(readers, connectionId);
        prober = new DirectReader(readers, connectionId);
    }

    /** Runs one duty cycle of the node, and returns its work count. */
    int stepNode() {
        try {
            if (raft().lastIndex() > member.applied() && random.nextInt(WITHIN_READ_ONE_IN) == 0 && stepWithinRead()) {
                return workCount;
            }
            mode = Mode.READS_WITHIN_CYCLE;
            return cycle.getAsInt();
        } finally {
            mode = Mode.OFF;
        }
    }

    /** False if the read ended before the chosen moment. */
    private boolean stepWithinRead() {
        long revision = member.node().machine().revision();
        mode = Mode.CYCLE_WITHIN_READ;
        accessesBeforeCycle = random.nextInt(2 * Workload.HOT_KEYS);
        if (read() && member.node().machine().revision() > revision) {
            world.coverage.note(Sometimes.APPLY_WITHIN_HIT);
        }
        return mode == Mode.OFF;
    }

    /** The key index calls it before and after each lookup and change. */
    void onIndexAccess() {
        if (mode == Mode.CYCLE_WITHIN_READ && accessesBeforeCycle-- == 0) {
            mode = Mode.OFF;
            workCount = cycle.getAsInt();
        } else if (mode == Mode.READS_WITHIN_CYCLE && raft().commitIndex() > member.applied()) {
            mode = Mode.OFF;
            if (read()) {
                world.coverage.note(Sometimes.HIT_WITHIN_APPLY);
            }
            mode = Mode.READS_WITHIN_CYCLE;
        }
    }

    private boolean read() {
        Call call = workload.hotRead(world.nextCorrelationId(), random, false);
        call.identity = AuthUser.anyIdentity(world, random);
        call.invokedAtIndex = world.prefix.lastIndex();
        call.memberAppliedThen = member.applied();
        byte[] reply = reader.ask(call);
        if (reply != null) {
            call.frames.add(reply);
            hits.add(call);
        }
        return reply != null;
    }

    /** Checks the cycle's hits, once the reference model has its entries. */
    void checkHits() {
        for (Call call : hits) {
            boolean hasLostState = member.applied() < call.memberAppliedThen;
            call.answeredAtIndex = hasLostState ? world.prefix.lastIndex() : member.applied();
            world.trace.fold(call.frames.get(0));
            world.answers.onAnswered(call);
        }
        hits.clear();
    }

    /** The receiver may act on the message at once, so a probe must already return its term and commit index. */
    void onRaftMessage(DirectBuffer frame, int offset, int length) {
        Message message = messages.read(member.memberId(), 0, frame, offset, length);
        ProbeReplyDecoder reply = decode(prober.ask(probe), new ProbeReplyDecoder()::wrapAndApplyHeader);
        long term = Math.min(message.term(), raft().term()); // a pre-vote names a term that has not begun
        long commit = message.type() == MessageType.READ_REPLY ? message.logIndex() : message.commit();
        if (reply.raftTerm() < term || reply.commitIndex() < commit) {
            throw new Violation("published view", member + " sends " + message + ", and answers " + reply);
        }
    }

    private RaftStatus raft() {
        return member.node().raft();
    }
}
