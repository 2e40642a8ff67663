package io.stele.server.host;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stele.server.config.ConfigException;
import io.stele.server.directory.FormerLineage;
import io.stele.server.node.Node;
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
 * What a member with {@code --host-dir} does beside serving: it renews its certificates, records the member list and
 * listens for joining hosts. A failure of any of these is logged and tried again, and never stops the member.
 */
public final class RunningHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningHost.class);
    private static final long INTERVAL_MS = 1_000;
    private static final long RENEWAL_INTERVAL_MS_MAX = 30_000;

    private interface Task {
        void run() throws IOException;
    }

    private final Host host;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("stele-host", true));
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private JoinListener listener;

    /** Renews expired certificates before it returns. */
    public RunningHost(Host host) {
        if (!host.directory().isSetUp()) {
            throw new ConfigException("--host-dir: the set-up of "
                    + host.directory().path() + " is not complete; run 'stele init' or 'stele join' again");
        }
        this.host = host;
        repeat(
                "renew the certificates",
                Math.min(RENEWAL_INTERVAL_MS_MAX, host.certificateValidity().toMillis() / 10),
                () -> host.renewCertificates(List.of()).forEach(file -> LOG.info("renewed the certificate {}", file)));
        repeat("listen for joining hosts", INTERVAL_MS, this::listen);
    }

    public void onLaunched(Node node) {
        repeat("record the member list", INTERVAL_MS, () -> {
            if (node.status().ready() && !node.isFenced()) {
                host.directory().saveMembers(MemberLists.of(host.self(), node.others()));
                host.directory().saveLineage(FormerLineage.text(node.lineage()));
            }
        });
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        CloseHelper.close(listener);
    }

    private synchronized void listen() throws IOException {
        if (listener == null && !timer.isShutdown()) {
            listener = new JoinListener(host);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failures
    private void repeat(String purpose, long intervalMs, Task task) {
        Runnable logged = () -> {
            try {
                task.run();
                failures.remove(purpose);
            } catch (IOException | RuntimeException e) {
                String kind = e.getClass().getName();
                if (!kind.equals(failures.put(purpose, kind))) {
                    LOG.error("cannot {}, and will keep trying: {}", purpose, e.toString());
                }
            }
        };
        logged.run();
        timer.scheduleWithFixedDelay(logged, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }
}
