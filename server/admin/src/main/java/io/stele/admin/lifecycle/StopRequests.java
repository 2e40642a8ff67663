package io.stele.admin.lifecycle;

import io.stele.admin.lifecycle.rules.StopPlace;
import io.stele.machine.cluster.StopQueue.Entry;
import io.stele.node.Node;
import io.stele.node.maintenance.StopQueueKeeper;
import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a command without credentials put the member of its host or pod into the stop queue. The member's process
 * listens on a loopback port, which it writes to a private file with a secret.
 *
 * <pre>
 *  request:  SECRET join | SECRET leave        reply:  pending | place IDS_AHEAD/IDS_BEHIND
 * </pre>
 */
public final class StopRequests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StopRequests.class);

    /** A member that still runs this long after the last request was not stopped after all. */
    private static final long HOLD_NS = TimeUnit.MINUTES.toNanos(2);

    private static final String FILE = ".stop-contact";
    private static final Pattern CONTACT = Pattern.compile("(\\S+) ([0-9]{1,5}) (\\S+)");
    private static final Pattern PLACE = Pattern.compile("place ([0-9a-f,]*)/([0-9a-f,]*)");
    private static final String PENDING = "pending";

    private final String secret = UUID.randomUUID().toString();
    private Node node;
    private long requestId = StopQueueKeeper.NO_REQUEST;
    private CompletableFuture<Void> expiry;
    private LineServer server;
    private Path file;

    /** Leaves its contact in a pod's volume, or a host's data directory. A member must start without it, too. */
    public synchronized void listen(Path directory) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try {
            server = new LineServer(new InetSocketAddress(loopback, 0), this::onRequest);
            file = directory.resolve(FILE);
            Files.deleteIfExists(file);
            Files.writeString(
                    Files.createFile(file, PrivateFiles.fileMode(file)),
                    loopback.getHostAddress() + " " + server.port() + " " + secret);
        } catch (IOException e) {
            LOG.warn("this member will not take turns with others that stop at the same time: {}", e.toString());
        }
    }

    public synchronized void onLaunched(Node launched) {
        node = launched;
    }

    @Override
    public synchronized void close() {
        try {
            if (server != null) {
                server.close();
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot remove {}: {}", file, e.toString());
        }
    }

    private synchronized void expire(long id) {
        if (requestId == id) {
            LOG.info("leaving the stop queue, because this member was not stopped");
            want(StopQueueKeeper.NO_REQUEST);
        }
    }

    /** Takes a place in the queue, or keeps it. */
    static StopPlace join(Path directory) throws IOException {
        return send(directory, "join");
    }

    static void leave(Path directory) throws IOException {
        send(directory, "leave");
    }

    private static StopPlace send(Path directory, String verb) throws IOException {
        Path contact = directory.resolve(FILE);
        Matcher member = CONTACT.matcher(Files.isRegularFile(contact) ? Files.readString(contact) : "");
        if (!member.matches()) {
            return StopPlace.ALONE;
        }
        try {
            Matcher reply = PLACE.matcher(
                    LineServer.call(member.group(1), Integer.parseInt(member.group(2)), member.group(3) + " " + verb));
            return reply.matches()
                    ? new StopPlace(false, parse(reply.group(1)), parse(reply.group(2)))
                    : StopPlace.PENDING;
        } catch (IOException e) {
            LOG.debug("no reply from the member: {}", e.toString());
            return e instanceof ConnectException ? StopPlace.ALONE : StopPlace.PENDING;
        }
    }

    private synchronized String onRequest(String line) {
        if (node != null && line.equals(secret + " leave")) {
            want(StopQueueKeeper.NO_REQUEST);
        }
        if (node == null || !line.equals(secret + " join")) {
            return PENDING;
        }
        if (requestId == StopQueueKeeper.NO_REQUEST) {
            want(new SecureRandom().nextLong(1, Long.MAX_VALUE));
        }
        if (expiry != null) {
            expiry.cancel(false);
        }
        long id = requestId;
        expiry = CompletableFuture.runAsync(
                () -> expire(id), CompletableFuture.delayedExecutor(HOLD_NS, TimeUnit.NANOSECONDS, Runnable::run));
        List<Entry> queue = node.nodeAgent().stopQueue().entries();
        if (queue == null) {
            return "place /";
        }
        int own = queue.indexOf(new Entry(node.identity().memberId(), requestId));
        return own < 0
                ? PENDING
                : "place " + format(queue.subList(0, own)) + "/" + format(queue.subList(own + 1, queue.size()));
    }

    private void want(long id) {
        requestId = id;
        node.nodeAgent().stopQueue().want(id);
    }

    private static String format(List<Entry> entries) {
        return entries.stream()
                .map(entry -> Long.toHexString(entry.memberId()))
                .distinct()
                .collect(Collectors.joining(","));
    }

    private static List<Long> parse(String ids) {
        return Arrays.stream(ids.split(","))
                .filter(id -> !id.isEmpty())
                .map(id -> Long.parseUnsignedLong(id, 16))
                .toList();
    }
}
