package io.stele.node.platform;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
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

    /** Assumed where they cannot be counted; most are jars. */
    private static final int OPEN_AT_START_UP = 192;

    private static final int CLIENTS_MIN = 16;

    /** A limit that allows fewer clients is probably the default of a shell, and not the operator's choice. */
    private static final int CLIENTS_EXPECTED = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(DescriptorBudget.class);
    private static final String LIMIT_NAME = "Max open files";

    private DescriptorBudget() {}

    /** How many of the wanted client connections this process can afford. Prefers /proc, as JMX slows the start. */
    public static int clientSockets(int wanted, boolean hasMetricsPort) {
        return clientSockets(wanted, Path.of("/proc/self"), hasMetricsPort ? METRICS_SOCKETS : 0);
    }

    static int clientSockets(int wanted, Path process, long otherSockets) {
        try (Stream<Path> open = Files.list(process.resolve("fd"))) {
            return clientSockets(wanted, Files.readString(process.resolve("limits")), open.count() + otherSockets);
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("cannot read the open files and their limit from {}: {}", process, e.toString());
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                    ? withinLimit(wanted, system.getMaxFileDescriptorCount(), OPEN_AT_START_UP + otherSockets)
                    : wanted;
        }
    }

    public static int clientSockets(int wanted, String limits, long openCount) {
        Matcher limit = Pattern.compile(LIMIT_NAME + " +(\\d{1,18}) ").matcher(limits);
        return limit.find() ? withinLimit(wanted, Long.parseLong(limit.group(1)), openCount) : wanted;
    }

    /** {@code limit}: negative for none. */
    private static int withinLimit(int wanted, long limit, long openCount) {
        long affordable = limit < 0 ? wanted : Math.max(CLIENTS_MIN, limit - openCount - RESERVED);
        if (affordable < Math.min(wanted, CLIENTS_EXPECTED)) {
            LOG.warn(
                    "the limit of {} open files allows {} client connections; raise it with"
                            + " LimitNOFILE or ulimit -n",
                    limit,
                    affordable);
        }
        return (int) Math.min(affordable, wanted);
    }
}
