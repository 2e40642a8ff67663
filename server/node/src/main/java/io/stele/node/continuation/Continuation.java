package io.stele.node.continuation;

import io.stele.machine.FeatureLevel;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.member.IncarnationHandshake;
import io.stele.node.member.PeerRegistry;
import io.stele.node.member.RollbackDetectedException;
import io.stele.node.settings.NodeConfig;
import io.stele.node.state.SetAsideStates;
import io.stele.node.state.StateView;
import io.stele.node.survivor.ContinueRule;
import io.stele.node.survivor.LogEnd;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RevisionJumpRequestEncoder;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this member has no leader, surveys the logs and says what {@link ContinueRule} finds. On an operator's command,
 * it continues the cluster from this member:
 *
 * <ol>
 *   <li>A new survey must permit that.
 *   <li>Every member but the read replicas grants it a term above all terms and vote floors. Their reports must
 *       permit it again.
 *   <li>It appends one entry in that term, which makes the revision jump.
 *   <li>Its log now satisfies every vote floor, and no log without that entry can win. Raft does the rest.
 * </ol>
 *
 * <p>The command is not stored. Before the entry is durable, an interruption leaves the cluster waiting as it was.
 *
 * <p>A {@linkplain ReplicatedLog#isForked forked} member cannot lead, and no leader can repair it. The operator may
 * tell it to continue from the others instead. No part of a running node can return to an earlier index or revision, so
 * the member exits, and its next start sets its data aside.
 */
public final class Continuation {
    /** Far beyond the clock's revision plus an operator's bump, and far from an overflow. */
    private static final long JUMP_MAX = 1L << 56;

    private static final Logger LOG = LoggerFactory.getLogger(Continuation.class);

    /** For the steps that wait for disks. Only the command's answer depends on it. */
    private static final long STEP_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** The answer to a command. */
    public record Outcome(boolean isContinued, String text) {}

    private record Command(boolean setsAside, long revisionBump, CompletableFuture<Outcome> outcome) {}

    private enum Step {
        IDLE,
        /** A survey without a command. */
        OBSERVE,
        CHECK,
        CLAIM,
        AWAIT_COMMIT,
        /** Leaves the command time to fetch its answer. */
        EXIT
    }

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateView state;
    private final PeerRegistry peers;
    private final LogSurvey survey;
    private final BiConsumer<String, Boolean> findings;
    private final AtomicReference<Command> command = new AtomicReference<>();
    private final CompletableFuture<Void> firstWait = new CompletableFuture<>();

    private Step step;
    private long deadlineNs;
    private long nextWorkNs;
    private String finding;
    private LogEnd jump;

    /** {@code findings} gets a line for the status, null under a leader, and whether lost writes are awaited. */
    public Continuation(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            PeerRegistry peers,
            IncarnationHandshake handshake,
            BiConsumer<String, Boolean> findings,
            long nowNs) {
        this.config = config;
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.findings = findings;
        survey = new LogSurvey(log, state, peers, handshake, config.bootId());
        nextWorkNs = nowNs;
        enter(Step.IDLE, nowNs);
    }

    public LogSurvey survey() {
        return survey;
    }

    /** Completes, on the node's thread, when this member first finds that its cluster waits for lost writes. */
    public CompletionStage<Void> firstWait() {
        return firstWait;
    }

    /** The operator gives up the writes that this member lacks, and the revision rises by so much; any thread. */
    public CompletableFuture<Outcome> request(long revisionBump) {
        return revisionBump < 1 || revisionBump > JUMP_MAX
                ? CompletableFuture.completedFuture(refusal("the revision must jump by 1 to " + JUMP_MAX))
                : submit(new Command(false, revisionBump, new CompletableFuture<>()));
    }

    /** The operator says that this sole voter's disk is an old image; any thread. */
    public CompletableFuture<Outcome> requestSetAside() {
        return submit(new Command(true, 0, new CompletableFuture<>()));
    }

    private CompletableFuture<Outcome> submit(Command wanted) {
        if (!command.compareAndSet(null, wanted)) {
            wanted.outcome().complete(refusal("an earlier command is still at work"));
        }
        return wanted.outcome();
    }

    /** Call before Raft's output is drained. */
    public void doWork(long nowNs) {
        if (finding != null && survey.hasLeader()) {
            finding = null;
            findings.accept(null, false);
        }
        if (nowNs - nextWorkNs < 0) {
            return;
        }
        nextWorkNs = nowNs + config.heartbeatNs();

        boolean isLate = nowNs - deadlineNs >= 0;
        switch (step) {
            case IDLE, OBSERVE -> observe(isLate, nowNs);
            case CHECK -> check(isLate, nowNs);
            case CLAIM -> claim(isLate, nowNs);
            case AWAIT_COMMIT -> awaitCommit(isLate, nowNs);
            case EXIT -> exit(isLate);
        }
    }

    private void observe(boolean isLate, long nowNs) {
        Command waiting = command.get();
        if (waiting != null && waiting.setsAside()) {
            setAside(nowNs);
        } else if (waiting != null) {
            survey.begin(LogSurvey.NO_CLAIM);
            enter(Step.CHECK, nowNs);
        } else if (survey.hasLeader()) {
            enter(Step.IDLE, nowNs);
        } else if (step == Step.IDLE && isLate) {
            survey.begin(LogSurvey.NO_CLAIM);
            enter(Step.OBSERVE, nowNs);
        } else if (step == Step.OBSERVE && (survey.ask() || isLate)) {
            publish(survey.result());
            enter(Step.IDLE, nowNs);
        }
    }

    private void publish(ContinueRule rule) {
        boolean isWaiting = log.isForked() || rule.awaitsLostWrites();
        String text = isWaiting || rule.finding() != ContinueRule.Finding.HAS_LEADER ? explain(rule) : null;
        if (isWaiting && !Objects.equals(text, finding)) {
            LOG.error("no leader, because {}", text);
            firstWait.complete(null);
        } else if (rule.remedy() != null && !Objects.equals(text, finding)) {
            LOG.warn("no leader: {}", text);
        }
        finding = text;
        findings.accept(text, isWaiting);
    }

    private String explain(ContinueRule rule) {
        if (!log.isForked()) {
            return rule.explain(peers::describe, peers::nameOrId);
        }
        LongStream listedIds = peers.others().stream().mapToLong(MemberRecord::memberId);
        return ContinueRule.explainFork(
                LongStream.concat(listedIds, peers.unlistedIds()).mapToObj(peers::nameOrId));
    }

    private void setAside(long nowNs) {
        if (!log.isForked()) {
            finish(new Outcome(false, "refusing to set the data aside: /health does not ask for that"), nowNs);
            return;
        }
        log.markForked();
        finish(
                new Outcome(
                        true,
                        "accepted: the member exits in a few seconds. Its next start keeps its data as '"
                                + SetAsideStates.FIRST_DIVERGED + "', and gets the other members' data"),
                nowNs);
        enter(Step.EXIT, nowNs);
    }

    private static void exit(boolean isDue) {
        if (isDue) {
            throw new RollbackDetectedException(
                    "stopping for 'stele continue --set-aside'; start this member again, if no service does that");
        }
    }

    private void check(boolean isLate, long nowNs) {
        if ((survey.ask() || isLate) && confirm(nowNs)) {
            survey.begin(survey.result().freeTerm());
            enter(Step.CLAIM, nowNs);
        }
    }

    /** Ends the command unless the survey permits it. */
    private boolean confirm(long nowNs) {
        ContinueRule rule = survey.result();
        if (rule.permits(config.memberId())) {
            return true;
        }
        finish(refusal(explain(rule)), nowNs);
        return false;
    }

    private void claim(boolean isLate, long nowNs) {
        if (isLate) {
            finish(refusal("not all members have agreed in time; check their logs and disks, and try again"), nowNs);
        } else if (survey.ask() && confirm(nowNs) && log.level().request("a revision jump", FeatureLevel.CONTINUE)) {
            appendJump(nowNs);
        }
    }

    private void appendJump(long nowNs) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        RevisionJumpRequestEncoder request = new RevisionJumpRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .amount(command.get().revisionBump());
        long logIndex = log.appendUnelected(StateMachine.COMMAND, buffer, request.limit());
        if (logIndex != 0) {
            jump = new LogEnd(log.status().term(), logIndex);
            LOG.warn(
                    "continuing the cluster from this member, as requested; any writes after index {} are lost",
                    logIndex - 1);
            enter(Step.AWAIT_COMMIT, nowNs);
        }
    }

    private void awaitCommit(boolean isLate, long nowNs) {
        if (state.machine().appliedIndex() >= jump.index() && log.termAt(jump.index()) == jump.term()) {
            finish(
                    new Outcome(
                            true,
                            "the cluster continues from " + peers.describe(config.memberId()) + " at revision "
                                    + state.machine().revision()),
                    nowNs);
        } else if (isLate) {
            finish(
                    new Outcome(false, "all members have agreed, but the cluster does not serve yet; follow /health"),
                    nowNs);
        }
    }

    private static Outcome refusal(String reason) {
        return new Outcome(false, "refusing to continue from this member: " + reason);
    }

    private void finish(Outcome outcome, long nowNs) {
        LOG.info("stele continue: {}", outcome.text());
        enter(Step.IDLE, nowNs);
        command.getAndSet(null).outcome().complete(outcome);
    }

    private void enter(Step next, long nowNs) {
        step = next;
        deadlineNs =
                nowNs + config.leaderlessNs() + (next == Step.CLAIM || next == Step.AWAIT_COMMIT ? STEP_NS_MAX : 0);
    }
}
