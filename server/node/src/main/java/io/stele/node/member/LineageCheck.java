package io.stele.node.member;

import io.stele.machine.record.MemberRecord;
import io.stele.node.lineage.Lineage;
import io.stele.node.lineage.LineageQuery;
import io.stele.node.lineage.LineageReport;
import io.stele.node.lineage.LineageRule;
import io.stele.node.lineage.MemberTimeline;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.state.StateIntegrity;
import io.stele.node.survivor.LogEnd;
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
 * Sends this member's queries, and acts on what the {@link LineageRule} makes of the answers.
 *
 * <p>A member queries each peer once, for its lineage, and then whenever that peer is silent or refused. A peer that
 * is silent because its member list is old learns of the member from that query. A member that may be a copy also
 * queries its own listed URL.
 */
public final class LineageCheck {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /** The parts that an answer can make this member stop as lost, stop as removed, or give up. */
    public record Consequences(StateIntegrity integrity, RemovalCheck removal, ReplicatedLog log) {}

    private record Target(long memberId, List<String> peerUrls) {}

    private final LineageQuery query;
    private final Supplier<MemberTimeline> timeline;
    private final Consumer<LineageReport> store;
    private final PeerRegistry peers;
    private final LongPredicate isActive;
    private final StateIntegrity integrity;
    private final RemovalCheck removal;
    private final ReplicatedLog log;
    private final Map<Target, CompletableFuture<LineageReport>> pending = new LinkedHashMap<>();
    private final LongHashSet answered = new LongHashSet();
    private Lineage lineage;
    private long nextRoundNs;
    private volatile LineageReport published;
    private volatile LineageReport successor;

    /**
     * Stops the member at once if it was lost before this start.
     *
     * @param query null to send none
     * @param timeline this member as it is at the time of the call
     * @param store has another thread save a report
     */
    public LineageCheck(
            LineageQuery query,
            Supplier<MemberTimeline> timeline,
            Lineage stored,
            Consumer<LineageReport> store,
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
        lineage = stored.validFor(timeline.get());
        published = report();
        nextRoundNs = nowNs;
        if (lineage.lostTo() != null) {
            stopServing();
        }
    }

    /** This member's report as of the last round of queries; any thread. */
    public LineageReport published() {
        return published;
    }

    /** Any process may have sent the query, so nothing durable follows from it. The handshake checks its sender. */
    public LineageReport answer(MemberTimeline sender, long nowNs) {
        LineageReport report = report();
        if (sender.memberId() == report.member().memberId()) {
            peers.listedAddresses().onOwnQuery(sender.peerUrls());
        }
        if (lineage.hasGivenUp(sender) && !peers.knows(sender.memberId())) {
            peers.foreign().onLostMember(sender, nowNs);
        } else if (LineageRule.isSameTimeline(report.member(), sender) && peers.isUnknown(sender.memberId())) {
            peers.unlisted().onHeard(sender.memberId(), LineageRule.linkUrl(report.member(), sender));
        }
        return new LineageReport(report.member(), report.lineage(), removal.factsFor(sender.memberId()));
    }

    /** See {@link RemovalCheck#shouldStop}. A member that has a {@link #successor} leaves its timeline too. */
    public boolean isRemoved(long nowNs) {
        return successor != null || removal.shouldStop(nowNs);
    }

    /** The report by which this member follows a recovery that has kept it; null if there is none. Any thread. */
    public LineageReport successor() {
        return successor;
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
            LineageReport answer =
                    pending.get(target).isDone() ? pending.remove(target).join() : null;
            if (answer != null) {
                onAnswer(target, answer, nowNs);
            }
        }
    }

    private void onAnswer(Target target, LineageReport answer, long nowNs) {
        MemberTimeline own = ownTimeline();
        MemberTimeline other = answer.member();
        if (target.memberId() == own.memberId()) {
            if (other.memberId() == own.memberId()) {
                peers.listedAddresses().onOwnAnswer(target.peerUrls());
            }
            return;
        }
        boolean isListed = own.listsAt(target.memberId(), target.peerUrls());
        MemberTimeline lostTo = isListed ? LineageRule.lostTo(own, target.memberId(), answer) : null;
        if (isListed) {
            removal.onAnswer(own, target.memberId(), answer, nowNs);
            LogEnd end = new LogEnd(log.lastTerm(), log.status().lastIndex());
            if (LineageRule.isKept(own, end, target.memberId(), answer)) {
                successor = new LineageReport(other, answer.lineage());
                peers.isolate();
            }
        }
        if (lineage.lostTo() != null || successor != null) {
            return; // a lost member still sends queries, so that the new cluster keeps its alert raised
        }
        if (lostTo != null) {
            change(lineage.withLostTo(lostTo));
            stopServing();
        } else if (isListed && LineageRule.sharesTimeline(own, target.memberId(), other)) {
            answered.add(target.memberId());
            change(lineage.with(answer.lineage()));
        } else if (lineage.hasGivenUp(other) && !peers.knows(other.memberId())) {
            peers.foreign().onLostMember(other, nowNs);
        } else if (isListed && LineageRule.isForeign(own, other)) {
            peers.foreign().onOtherCluster(own, other, target.peerUrls(), nowNs);
        }
    }

    private void change(Lineage next) {
        if (!next.equals(lineage)) {
            lineage = next;
            store.accept(report());
        }
    }

    private void stopServing() {
        peers.isolate();
        integrity.onLost("cluster origin mismatch: this member was declared lost when the cluster was recovered or"
                + " restored at "
                + PrintableText.of(String.join(",", lineage.lostTo().peerUrls()))
                + "; it keeps its data and serves no requests; follow 'A member was declared lost' in"
                + " docs/recovery.md");
    }

    private LineageReport report() {
        return new LineageReport(ownTimeline(), lineage);
    }

    private MemberTimeline ownTimeline() {
        ListedAddresses addresses = peers.listedAddresses();
        return addresses.isSelfConfirmed() ? timeline.get().at(addresses.ownUrls()) : timeline.get();
    }
}
