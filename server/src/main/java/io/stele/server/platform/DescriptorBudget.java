package io.stele.server.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Divides the limit on open files, so that clients cannot take the descriptors that the WAL and the peers need. */
public final class DescriptorBudget {
    /**
     * Kept from clients, beyond those open at start-up: 128 for data files, snapshots and event loops, 192 for the peer
     * ports and 64 for connections that are being refused.
     */
    private static final int RESERVED = 384;

    /** Connections of the metrics ports, and those that are being refused there. */
    private static final int METRICS_SOCKETS = 192;

    private static final int CLIENTS_MIN = 16;
    private static final Logger LOG = LoggerFactory.getLogger(DescriptorBudget.class);
    private static final String LIMIT_NAME = "Max open files";

    private DescriptorBudget() {}

    /** How many of the wanted client connections this process can afford. Reads /proc, as JMX slows the start. */
    public static int clientSockets(int wanted, boolean hasMetricsPort) {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return clientSockets(
                    wanted,
                    Files.readString(Path.of("/proc/self/limits")),
                    open.count() + (hasMetricsPort ? METRICS_SOCKETS : 0));
        } catch (IOException e) {
            LOG.debug("the limit on open files is unknown: {}", e.toString());
            return wanted;
        }
    }

    public static int clientSockets(int wanted, String limits, long openCount) {
        Matcher limit = Pattern.compile(LIMIT_NAME + " +(\\d{1,18}) ").matcher(limits);
        long affordable =
                limit.find() ? Math.max(CLIENTS_MIN, Long.parseLong(limit.group(1)) - openCount - RESERVED) : wanted;
        if (affordable < wanted) {
            LOG.warn(
                    "the limit of {} open files allows {} client connections instead of {}; raise it with"
                            + " LimitNOFILE or ulimit -n",
                    limit.group(1),
                    affordable,
                    wanted);
        }
        return (int) Math.min(affordable, wanted);
    }
}
