package io.stele.admin.migrate;

import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.machine.follow.FollowRecords;
import io.stele.protocol.codec.FollowAction;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceKey;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Copies etcd's changes into the cluster that follows it: revisions from a watch, and everything else in rounds. Any
 * number may run at once.
 */
public final class Mirror implements AutoCloseable {
    static final String BEGIN_AGAIN = "; to begin again, restore a new snapshot of etcd with --follow-etcd";

    private static final String SERVES = "this cluster serves clients, and does not follow etcd";
    private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LINE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int LEASES_PER_REQUEST = FollowRecords.PART_LENGTH / FollowRecords.HEADER_LENGTH;

    /**
     * etcd sends a watch 1,000 revisions at a time, and reads all that remain for each batch, under the lock that its
     * writes need. So its work grows with the square of the backlog.
     */
    private static final long BACKLOG_MAX = 20_000;

    /** A step that can be repeated. */
    interface Step<T> {
        T run() throws IOException;
    }

    final AnyMember<SourceMember> etcd;
    final AnyMember<SteleMember> stele;
    private final Clusters clusters;
    private final boolean allowsBacklog;
    private final Consumer<String> out;

    /** Leases whose TTL has been copied. A put takes its lease out, because the ID may have been granted anew. */
    private final Set<Long> copiedLeases = new HashSet<>();

    /** The last revision that the watch has delivered whole; 0 without a watch. */
    private long watchedRevision;

    /** The revision after that, if some of its events have arrived. */
    private PartSender open;

    /** {@code out} gets lines for the operator. */
    public Mirror(Clusters clusters, boolean allowsBacklog, Consumer<String> out) {
        etcd = clusters.etcdMember();
        stele = clusters.steleMember();
        this.clusters = clusters;
        this.allowsBacklog = allowsBacklog;
        this.out = out;
    }

    /** Returns when the cluster has taken over. It gives up on a member only if none has answered yet. */
    public void follow() throws IOException, InterruptedException {
        if (isDone()) {
            return;
        }
        long etcdRevision = etcd.get().revision();
        retry(Long.MAX_VALUE, this::checkSource);
        long steleRevision = stele.get().state().revision();
        checkBacklog(etcdRevision - steleRevision);
        out.accept("following etcd, which is at revision " + etcdRevision + ", from revision " + steleRevision);
        boolean follows = true;
        while (follows) {
            follows = retry(Long.MAX_VALUE, () -> {
                if (stele.get().state().follows() && round()) {
                    replay(Long.MAX_VALUE);
                }
                return stele.get().state().follows();
            });
        }
        out.accept(SERVES);
    }

    /** Whether Stele has taken over. Throws if it serves beside etcd, as a cluster that has never followed would. */
    boolean isDone() throws IOException {
        if (stele.get().state().follows()) {
            return false;
        }
        List<ListenUrl> running = new EtcdPorts(clusters).openEndpoints();
        if (!running.isEmpty()) {
            throw new KeySourceException(SERVES + ", but etcd runs at " + running + ". If Stele has taken over, stop"
                    + " etcd; otherwise check --stele-endpoints, and that the restore had --follow-etcd");
        }
        out.accept(SERVES);
        return true;
    }

    /** A {@link Step} that refuses another etcd. */
    Void checkSource() throws IOException {
        if (stele.get().state().follows()) {
            Comparison.sample(etcd.get(), stele.get());
        }
        return null;
    }

    private void checkBacklog(long revisionCount) {
        if (revisionCount > BACKLOG_MAX && !allowsBacklog) {
            throw new KeySourceException("Stele has a backlog of " + revisionCount
                    + " revisions, and sending more than "
                    + BACKLOG_MAX + " slows etcd's writes and fills its memory; restore a new snapshot of etcd with"
                    + " --follow-etcd, or accept that with --allow-backlog");
        }
    }

    /** Runs a step. After a failure, the next one has new connections. */
    <T> T once(Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Repeats a step on new connections, until it succeeds or the time is over. */
    <T> T retry(long timeoutNs, Step<T> step) throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        long nextLineNs = 0;
        while (true) {
            try {
                T result = once(step);
                if (nextLineNs > 0 && etcd.isConnected()) { // a step also ends if it finds that Stele serves
                    out.accept("connected again");
                }
                return result;
            } catch (IOException e) {
                long failingNs = System.nanoTime() - beganNs;
                if (failingNs >= timeoutNs) {
                    throw e;
                }
                if (failingNs >= nextLineNs) {
                    nextLineNs = failingNs + LINE_INTERVAL_NS;
                    out.accept(e.getMessage() + "; trying again");
                }
                TimeUnit.NANOSECONDS.sleep(Math.min(ROUND_NS, Math.max(RETRY_NS, failingNs / 2)));
            }
        }
    }

    /** Copies users, leases and the compaction, and revisions for a second. True if it has reached etcd's revision. */
    boolean round() throws IOException {
        SteleMember.State before = stele.get().awaitReplies(); // first, or another mirror could take it past etcd's
        long revision = etcd.get().revision();
        long accessNumber = accessNumber(etcd.get());
        if (before.revision() > revision || before.accessNumber() > accessNumber) {
            throw new KeySourceException("Stele has changes that etcd lacks (their revisions are " + before.revision()
                    + " and " + revision + "), so one of them was restored, or this is another etcd" + BEGIN_AGAIN);
        }
        long compactRevision = etcd.get().compactRevision(before.compactRevision());
        SteleMember.State now = stele.get().report(revision, etcd.get().clusterId());
        // An open watch may still deliver what is compacted; if not, it ends.
        if (watchedRevision == 0 && compactRevision > now.revision() + 1) {
            throw new KeySourceException("etcd has compacted its history up to revision " + compactRevision
                    + ", and Stele has only revision " + now.revision() + BEGIN_AGAIN);
        }
        checkBacklog(revision - now.revision());
        if (watchedRevision == 0) {
            watchedRevision = now.revision();
            etcd.get().watch(watchedRevision + 1);
        }
        replay(revision);
        copyLeases();
        if (compactRevision > now.compactRevision()) {
            stele.get().call(FollowAction.COMPACT, Math.min(compactRevision, watchedRevision));
        }
        if (accessNumber > now.accessNumber()) {
            copyAccess();
        }
        return watchedRevision >= revision;
    }

    static long accessNumber(SourceMember member) throws IOException {
        SourceMember.Auth auth = member.auth();
        return FollowRecords.accessNumber(auth.revision(), auth.isEnabled());
    }

    /** Afterwards Stele has {@link #watchedRevision}. */
    private void replay(long lastRevision) throws IOException {
        long endNs = System.nanoTime() + ROUND_NS;
        for (long leftNs = ROUND_NS; watchedRevision < lastRevision && leftNs > 0; leftNs = endNs - System.nanoTime()) {
            SourceMember.Changes changes = etcd.get().poll(leftNs);
            if (changes != null) {
                for (SourceKey event : changes.events()) {
                    add(event);
                }
                if (!changes.isCut() && !changes.events().isEmpty()) {
                    finishRevision();
                }
            }
        }
        stele.get().awaitReplies();
    }

    private void add(SourceKey event) throws IOException {
        if (open != null && event.modRevision() != open.number()) {
            finishRevision();
        }
        if (event.modRevision() != watchedRevision + 1) { // older releases lose a deletion at the compact revision
            throw new KeySourceException("etcd's history goes from revision " + watchedRevision + " to "
                    + event.modRevision() + BEGIN_AGAIN);
        }
        if (open == null) {
            open = new PartSender(stele.get(), FollowAction.CHANGES, event.modRevision());
        }
        open.add(FollowRecords.change(
                event.version(), event.createRevision(), event.lease(), event.key(), event.value()));
        copiedLeases.remove(event.lease());
    }

    private void finishRevision() throws IOException {
        open.finish();
        watchedRevision = open.number();
        open = null;
    }

    /** Stele's list is read first, so a lease that is missing from etcd's has ended. */
    private void copyLeases() throws IOException {
        Set<Long> inStele = stele.get().leaseIds();
        etcd.get().revision(); // the list is the member's own, and another mirror may have read a newer one
        Set<Long> inEtcd = new HashSet<>(etcd.get().leaseIds());
        copiedLeases.removeIf(leaseId -> !inStele.contains(leaseId) || !inEtcd.contains(leaseId));
        Map<Long, Long> ttls = new HashMap<>(etcd.get()
                .leaseTtls(
                        inEtcd.stream().filter(id -> !copiedLeases.contains(id)).toList()));
        copiedLeases.addAll(ttls.keySet());
        inStele.stream().filter(id -> !inEtcd.contains(id)).forEach(id -> ttls.put(id, 0L));
        List<Long> changed = List.copyOf(ttls.keySet());
        for (int first = 0; first < changed.size(); first += LEASES_PER_REQUEST) {
            PartSender sender = new PartSender(stele.get(), FollowAction.LEASES, 0);
            for (long leaseId : changed.subList(first, Math.min(changed.size(), first + LEASES_PER_REQUEST))) {
                sender.add(FollowRecords.lease(leaseId, ttls.get(leaseId)));
            }
            sender.finish();
        }
        stele.get().awaitReplies();
    }

    /** etcd gives out the hashes of passwords only in a snapshot. */
    private void copyAccess() throws IOException {
        out.accept("etcd's users or roles have changed; reading them from a snapshot");
        List<byte[]> records = new ArrayList<>();
        long number;
        Path file = Files.createTempFile("stele-etcd-", ".db"); // only its owner can read it
        try {
            file.toFile().deleteOnExit();
            etcd.get().saveSnapshot(file);
            try (EtcdSnapshot snapshot = EtcdSnapshot.open(file, true, line -> {})) {
                snapshot.access(records::add);
                number = snapshot.accessNumber();
            }
        } finally {
            Files.deleteIfExists(file);
        }
        PartSender sender = new PartSender(stele.get(), FollowAction.ACCESS, number);
        for (byte[] record : records) {
            sender.add(record);
        }
        sender.finish();
        stele.get().awaitReplies();
        close(); // the change has ended the login
    }

    /** Disconnects. The next step connects again, and resumes where Stele is. */
    @Override
    public void close() {
        etcd.close();
        stele.close();
        watchedRevision = 0;
        open = null;
        copiedLeases.clear();
    }
}
