package io.stele.server.host;

import io.stele.server.config.AutoCompaction;
import io.stele.server.config.ConfigException;
import io.stele.server.config.ConfigText;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.ServerConfig;
import io.stele.transport.PrintableText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings on which all members must agree, because any of them may lead, or be behind a load balancer. */
public final class ClusterSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSettings.class);
    private static final String PREFIX = "setting.";
    private static final String NAMES = "host-san";
    private static final String MODE = "auto-compaction-mode";
    private static final String RETENTION = "auto-compaction-retention";

    private ClusterSettings() {}

    /** Values that mean the same are equal. */
    private static Map<String, String> of(Host host, String names) {
        ServerConfig config = host.config();
        AutoCompaction compaction = config.autoCompaction();
        boolean isPeriodic = !compaction.isOn() || compaction.mode() == AutoCompaction.Mode.PERIODIC;
        Map<String, String> values = new TreeMap<>();
        values.put("quota-backend-bytes", Long.toString(Math.max(-1, config.quotaBackendBytes())));
        values.put("max-request-bytes", Integer.toString(config.maxRequestBytes()));
        values.put("max-txn-ops", Integer.toString(config.maxTxnOps()));
        values.put(MODE, isPeriodic ? "periodic" : "revision");
        values.put(
                RETENTION,
                isPeriodic
                        ? Duration.ofNanos(compaction.retention())
                                .toString()
                                .substring("PT".length())
                                .toLowerCase(Locale.ROOT)
                        : Long.toString(compaction.retention()));
        values.put(
                NAMES,
                Host.items(names).stream()
                        .map(ClusterCa::canonical)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(",")));
        return values;
    }

    /** A command adds a name to the certificate at once, so the file's names count before a restart. */
    private static Map<String, String> inEffect(Host host) {
        String file = host.flag("config-file");
        try {
            return of(
                    host,
                    host.flag(NAMES) + ","
                            + (file.isEmpty()
                                    ? ""
                                    : ConfigText.read(Path.of(file)).value(NAMES)));
        } catch (ConfigException e) {
            LOG.warn("the member could not start again: {}", e.getMessage());
            return of(host, host.flag(NAMES));
        }
    }

    static Fields addTo(Fields reply, Host host) {
        inEffect(host).forEach((flag, value) -> reply.with(PREFIX + flag, value));
        return reply;
    }

    /** Takes those that the host does not set itself. A retention means nothing without its own mode. */
    static void inherit(Fields cluster, Host host, HostSettings settings) {
        boolean hasCompaction = !(settings.value(MODE) + settings.value(RETENTION)).isEmpty();
        of(host, "").forEach((flag, own) -> {
            String value = cluster.text(PREFIX + flag);
            if (flag.equals(NAMES)) {
                settings.addNames(Host.items(value));
            } else if (!value.equals(own) && !(hasCompaction && (flag.equals(MODE) || flag.equals(RETENTION)))) {
                settings.putIfAbsent(flag, value);
            }
        });
    }

    /**
     * A line for each setting in which another member differs. Members that do not report their settings are left out.
     */
    public static List<String> differences(Host host) throws IOException {
        List<String> lines = new ArrayList<>();
        for (InitialMember member : host.members().stream().skip(1).toList()) {
            Fields theirs = ask(host, member);
            if (theirs.text(PREFIX + MODE).isEmpty()) {
                continue;
            }
            inEffect(host).forEach((flag, own) -> {
                if (!own.equals(theirs.text(PREFIX + flag))) {
                    lines.add(flag + " differs between the members: it is '" + own + "' here, and '"
                            + PrintableText.of(theirs.text(PREFIX + flag)) + "' on " + member.name()
                            + "; give all the same value with 'stele configure --set'");
                }
            });
        }
        return lines;
    }

    /** Uses a request that release 0.6.0 knows too, so that such a member logs no refusal. */
    private static Fields ask(Host host, InitialMember member) {
        ListenUrl url = Host.joinUrl(member.peerUrls().get(0));
        try (JoinConnection connection =
                JoinConnection.open(url, ClusterCa.load(host.directory()).pin())) {
            return connection.call(JoinRequests.ticket(host, host.peerUrl())
                    .with("request", "clock")
                    .with("wants-settings", true));
        } catch (IOException e) {
            LOG.debug("no settings from {}: {}", member.name(), e.getMessage());
            return new Fields();
        }
    }
}
