package io.stele.admin.cli;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.admin.files.Owner;
import io.stele.admin.host.Host;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberLists;
import io.stele.admin.host.MemberStatus;
import io.stele.admin.join.JoinListener;
import io.stele.admin.lifecycle.FormerTimeline;
import io.stele.admin.setup.ClusterSettings;
import io.stele.admin.setup.Convergence;
import io.stele.node.Node;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member with {@code --host-dir} does beside serving: its part of the {@link Convergence}, its records, the join
 * port, and the comparison of the cluster's settings. A failure is logged and tried again, and never stops the member.
 */
public final class RunningHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningHost.class);
    private static final long INTERVAL_MS = 1_000;
    private static final long RENEWAL_INTERVAL_MS_MAX = 30_000;

    private static final long COMPARISON_INTERVAL_MS = 30_000;

    private final Host host;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("stele-host", true));

    /** For requests to members, which must not delay a renewal. */
    private final ScheduledExecutorService requests =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("stele-host-requests", true));

    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private JoinListener listener;
    private List<String> differences = List.of();
    private boolean isPublished;
    private volatile Node opened;

    /** Null until the member has been ready. */
    private Node recorded;

    /** Renews expired certificates before it returns. */
    public RunningHost(Host host) {
        if (!host.directory().isSetUp()) {
            throw new ConfigException("--host-dir: the set-up of "
                    + host.directory().path() + " is not complete; run 'stele init' or 'stele join' again");
        }
        this.host = host;
        attempt("record the start", () -> MemberStatus.onStart(host));
        if (host.hasCa() || host.isKeyless()) {
            Convergence convergence =
                    new Convergence(host, change -> LOG.info("{}", change), warning -> LOG.warn("{}", warning));
            attempt("renew the certificates", () -> convergence.credentials(true));
            repeat(
                    timer,
                    "renew the certificates",
                    Math.min(RENEWAL_INTERVAL_MS_MAX, host.certificateValidity().toMillis() / 10),
                    () -> convergence.certificates(false));
            repeat(timer, "listen for joining hosts", INTERVAL_MS, this::listen);
        }
    }

    /** Before the member has a leader, and again if it follows a recovery meanwhile. */
    public void onOpened(Node node) {
        boolean isFirst = opened == null;
        opened = node;
        if (isFirst) {
            repeat(timer, "record the unlisted members", INTERVAL_MS, this::recordUnlisted);
        }
    }

    public void onLaunched(Node node) {
        attempt("record the member list", () -> record(node));
        repeat(timer, "record the member list", INTERVAL_MS, () -> record(node));
        if (host.hasCa() || host.isKeyless()) {
            repeat(requests, "publish the peer URLs", INTERVAL_MS, () -> publish(node));
            repeat(requests, "compare the settings", COMPARISON_INTERVAL_MS, this::compareSettings);
        }
    }

    private synchronized void record(Node node) throws IOException {
        if (node.status().ready() && !node.isFenced()) {
            recorded = node;
            recordMembers();
            host.directory().saveTimelineRecord(FormerTimeline.text(node.timelineReport()));
            host.directory().saveUnlisted(List.of());
        }
        MemberStatus.of(node).save(host.directory());
    }

    /** A member on an old disk may never get ready, and then only these members can tell its host of the cluster. */
    private synchronized void recordUnlisted() throws IOException {
        Node node = opened;
        List<InitialMember> named = MemberLists.of(host.self(), node.unlisted());
        if (named.size() > 1 && !node.status().ready() && !timer.isShutdown()) {
            host.directory().saveUnlisted(named.subList(1, named.size()));
        }
    }

    private void recordMembers() throws IOException {
        host.directory().saveMembers(MemberLists.of(host.self(), recorded.others()));
    }

    /** Once for each start, because an operator may update the member list before a move. */
    private void publish(Node node) throws IOException {
        MemberTimeline own = node.timelineReport().member();
        if (!isPublished
                && own.peerUrls().stream().anyMatch(url -> !own.listsAt(own.memberId(), List.of(url)))
                && (host.isKeyless() ? new KeylessClient(host).publish() : new LocalAdmin(host).publish())) {
            LOG.info("the member list now has this member at {}", host.peerUrl());
        }
        isPublished = true;
    }

    private void compareSettings() throws IOException {
        List<String> found = ClusterSettings.differences(host);
        found.stream().filter(line -> !differences.contains(line)).forEach(line -> LOG.warn("{}", line));
        differences = found;
    }

    /** A recovery or a restore reads the member list, which may have changed since it was last recorded. */
    @Override
    public synchronized void close() {
        timer.shutdown();
        requests.shutdown();
        if (recorded != null && !recorded.isFenced()) {
            attempt("record the member list", this::recordMembers);
        }
        CloseHelper.close(listener);
    }

    private synchronized void listen() throws IOException {
        if (listener == null && !timer.isShutdown()) {
            listener = new JoinListener(host);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failures
    private void repeat(ScheduledExecutorService thread, String purpose, long intervalMs, Owner.Action task) {
        thread.scheduleWithFixedDelay(() -> attempt(purpose, task), 0, intervalMs, TimeUnit.MILLISECONDS);
    }

    private void attempt(String purpose, Owner.Action task) {
        try {
            task.run();
            failures.remove(purpose);
        } catch (IOException | RuntimeException e) {
            String kind = e.getClass().getName();
            if (!kind.equals(failures.put(purpose, kind))) {
                LOG.error("cannot {}: {}", purpose, e.toString());
            }
        }
    }
}
