package io.stele.node.recovery;

import io.stele.machine.record.MemberRecord;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.ListedAddresses;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.SupersededTimelines;
import io.stele.node.recovery.rules.TimelineQuery;
import io.stele.node.recovery.rules.TimelineQueryRule;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.state.StateIntegrity;
import io.stele.protocol.PrintableText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.agrona.collections.LongHashSet;

/**
 * Sends this member's queries, and acts on what the {@link TimelineQueryRule} makes of the answers.
 *
 * <p>A member queries each peer once, for its superseded timelines, and then whenever that peer is silent or refused. A
 * peer that is silent because its member list is old learns of the member from that query. A member that may be a copy
 * also queries its own listed URL.
 */
public final class TimelineCheck {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /** The parts that an answer can make this member stop as lost, stop as removed, or give up. */
    public record Consequences(StateIntegrity integrity, RemovalCheck removal, ReplicatedLog log) {}

    private record Target(long memberId, List<String> peerUrls) {}

    private final TimelineQuery query;
    private final Supplier<MemberTimeline> timeline;
    private final Consumer<TimelineReport> store;
    private final PeerRegistry peers;
    private final LongPredicate isActive;
    private final StateIntegrity integrity;
    private final RemovalCheck removal;
    private final ReplicatedLog log;
    private final Map<Target, CompletableFuture<TimelineReport>> pending = new LinkedHashMap<>();
    private final LongHashSet answered = new LongHashSet();
    private SupersededTimelines timelines;
    private long nextRoundNs;
    private volatile TimelineReport published;
    private volatile TimelineReport successor;
    private LogEnd keptLog;

    /**
     * Stops the member at once if it was lost before this start.
     *
     * @param query null to send none
     * @param timeline this member as it is at the time of the call
     * @param store has another thread save a report
     */
    public TimelineCheck(
            TimelineQuery query,
            Supplier<MemberTimeline> timeline,
            SupersededTimelines stored,
            Consumer<TimelineReport> store,
            PeerRegistry peers,
            LongPredicate isActive,
            Consequences consequences,
            long nowNs) {
        this.query = query;
        this.timeline = timeline;
        this.store = store;
        this.peers = peers;
        this.isActive = isActive;
        integrity = consequences.integrity();
        removal = consequences.removal();
        log = consequences.log();
        timelines = stored.validFor(timeline.get());
        published = report();
        nextRoundNs = nowNs;
        if (timelines.lostTo() != null) {
            stopServing();
        }
    }

    /** This member's report as of the last round of queries; any thread. */
    public TimelineReport published() {
        return published;
    }

    /** Any process may have sent the query, so nothing durable follows from it. The handshake checks its sender. */
    public TimelineReport answer(MemberTimeline sender, long nowNs) {
        TimelineReport report = report();
        if (sender.memberId() == report.member().memberId()) {
            peers.listedAddresses().onOwnQuery(sender.peerUrls());
        }
        if (timelines.hasGivenUp(sender) && !peers.knows(sender.memberId())) {
            peers.foreign().onLostMember(sender, nowNs);
        } else if (TimelineQueryRule.isSameTimeline(report.member(), sender) && peers.isUnknown(sender.memberId())) {
            peers.unlisted().onHeard(sender.memberId(), TimelineQueryRule.linkUrl(report.member(), sender));
        }
        return new TimelineReport(report.member(), report.timelines(), removal.factsFor(sender.memberId()));
    }

    /** See {@link RemovalCheck#shouldStop}. A member that {@link #isKept} stops too. */
    public boolean isRemoved(long nowNs) {
        return successor != null || removal.shouldStop(nowNs);
    }

    /** Whether a recovery has kept this member, which must restart; any thread. */
    public boolean isKept() {
        return successor != null;
    }

    /**
     * The report by which this member follows a recovery that has kept it. Null if there is none, or if the log has
     * moved since: a sole voter commits without its peers until it stops. Call it after the node's thread has ended.
     */
    public TimelineReport successor() {
        return logEnd().equals(keptLog) ? successor : null;
    }

    public void onTick(long nowNs) {
        if (nowNs - nextRoundNs >= 0) {
            nextRoundNs = nowNs + INTERVAL_NS;
            peers.foreign().expire(nowNs);
            peers.unlisted().expire(nowNs);
            published = report();
            if (query != null) {
                sendQueries();
            }
        }
        if (!pending.isEmpty()) {
            takeAnswers(nowNs);
        }
    }

    private void sendQueries() {
        for (MemberRecord peer : peers.others()) {
            long id = peer.memberId();
            if (!answered.contains(id) || !isActive.test(id) || peers.isRefused(id)) {
                send(peer);
            }
        }
        if (peers.listedAddresses().takeOwnQuery()) {
            send(new Target(
                    published.member().memberId(), peers.listedAddresses().ownUrls()));
        }
    }

    private void send(MemberRecord member) {
        send(new Target(member.memberId(), member.peerUrls()));
    }

    private void send(Target target) {
        pending.computeIfAbsent(target, absent -> query.send(target.peerUrls(), published.member()));
    }

    private void takeAnswers(long nowNs) {
        for (Target target : List.copyOf(pending.keySet())) {
            TimelineReport answer =
                    pending.get(target).isDone() ? pending.remove(target).join() : null;
            if (answer != null) {
                onAnswer(target, answer, nowNs);
            }
        }
    }

    private void onAnswer(Target target, TimelineReport answer, long nowNs) {
        MemberTimeline own = ownTimeline();
        MemberTimeline other = answer.member();
        if (target.memberId() == own.memberId()) {
            if (other.memberId() == own.memberId()) {
                peers.listedAddresses().onOwnAnswer(target.peerUrls());
            }
            return;
        }
        boolean isListed = own.listsAt(target.memberId(), target.peerUrls());
        MemberTimeline lostTo = isListed ? TimelineQueryRule.lostTo(own, target.memberId(), answer) : null;
        if (isListed) {
            removal.onAnswer(own, target.memberId(), answer, nowNs);
            if (TimelineQueryRule.isKept(own, logEnd(), target.memberId(), answer)) {
                keptLog = logEnd();
                successor = new TimelineReport(other, answer.timelines());
                peers.isolate();
            }
        }
        if (timelines.lostTo() != null || successor != null) {
            return; // a lost member still sends queries, so that the new cluster keeps its alert raised
        }
        if (lostTo != null) {
            change(timelines.withLostTo(lostTo));
            stopServing();
        } else if (isListed && TimelineQueryRule.sharesTimeline(own, target.memberId(), other)) {
            answered.add(target.memberId());
            change(timelines.with(answer.timelines()));
        } else if (timelines.hasGivenUp(other) && !peers.knows(other.memberId())) {
            peers.foreign().onLostMember(other, nowNs);
        } else if (isListed && TimelineQueryRule.isForeign(own, other)) {
            peers.foreign().onOtherCluster(own, other, target.peerUrls(), nowNs);
        }
    }

    private void change(SupersededTimelines next) {
        if (!next.equals(timelines)) {
            timelines = next;
            store.accept(report());
        }
    }

    private void stopServing() {
        peers.isolate();
        integrity.onLost("cluster origin mismatch: this member was declared lost when the cluster was recovered or"
                + " restored at "
                + PrintableText.of(String.join(",", timelines.lostTo().peerUrls()))
                + "; it keeps its data and serves no requests; follow 'A member was declared lost' in"
                + " docs/recovery.md");
    }

    private LogEnd logEnd() {
        return new LogEnd(log.lastTerm(), log.status().lastIndex());
    }

    private TimelineReport report() {
        return new TimelineReport(ownTimeline(), timelines);
    }

    private MemberTimeline ownTimeline() {
        ListedAddresses addresses = peers.listedAddresses();
        return addresses.isSelfConfirmed() ? timeline.get().at(addresses.ownUrls()) : timeline.get();
    }
}
