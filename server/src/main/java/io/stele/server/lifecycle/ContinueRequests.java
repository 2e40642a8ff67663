package io.stele.server.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.node.continuation.Continuation;
import io.stele.node.continuation.Continuation.Outcome;
import io.stele.protocol.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries {@code stele continue} to the member on the same host. No login works without a quorum, so any user who can
 * read the member's files may run it. Once its cluster waits for lost writes, the member listens on a loopback port,
 * which it writes to its data directory with a secret. The secret ends with the process.
 *
 * <pre>
 *  request:  SECRET COMMAND_ID REVISION_BUMP        reply:  pending | done TEXT | failed TEXT
 * </pre>
 */
public final class ContinueRequests implements AutoCloseable {
    /** The revision bump that stands for {@code --set-aside}. */
    public static final long SET_ASIDE = 0;

    private static final Logger LOG = LoggerFactory.getLogger(ContinueRequests.class);
    private static final String FILE = ".continue-contact";
    private static final Pattern CONTACT = Pattern.compile("([0-9]{1,5}) (\\S+)");
    private static final Pattern REQUEST = Pattern.compile("(\\S+) (\\S+) ([0-9]{1,18})");
    private static final String PENDING = "pending";
    private static final String DONE = "done ";
    private static final String FAILED = "failed ";
    private static final long POLL_MS = 200;

    private final Path file;
    private final Continuation continuation;
    private final LongUnaryOperator revisionJump;
    private final Map<String, CompletableFuture<Outcome>> commands = new HashMap<>();
    private String secret;
    private LineServer server;
    private boolean isClosed;

    /** {@code revisionJump} turns a command's bump into the amount of the jump. It may block. */
    public ContinueRequests(Path dataDirectory, Continuation continuation, LongUnaryOperator revisionJump) {
        this.revisionJump = revisionJump;
        file = dataDirectory.resolve(FILE);
        this.continuation = continuation;
        withdraw(); // the contact of an earlier process
        var unused = continuation.firstWait().thenRun(() -> Daemons.start("continue", this::listen));
    }

    /** Runs the command on the member that has this data directory, and waits for its answer. */
    public static Outcome send(Path dataDirectory, long revisionBump) throws IOException, InterruptedException {
        Matcher contact = CONTACT.matcher(readContact(dataDirectory));
        if (!contact.matches()) {
            return new Outcome(
                    false,
                    "refusing to continue: no member that waits for lost writes runs in " + dataDirectory
                            + "; this command is for a member whose /health says 'writes may be missing'");
        }
        String request = contact.group(2) + " " + UUID.randomUUID() + " " + revisionBump;
        String reply;
        do {
            Thread.sleep(POLL_MS);
            reply = LineServer.ask(
                    InetAddress.getLoopbackAddress().getHostAddress(), Integer.parseInt(contact.group(1)), request);
        } while (PENDING.equals(reply));
        return reply == null
                ? new Outcome(
                        false, "the member in " + dataDirectory + " does not answer; start it, and follow its /health")
                : new Outcome(reply.startsWith(DONE), reply.substring(reply.indexOf(' ') + 1));
    }

    private static String readContact(Path dataDirectory) throws IOException {
        try {
            return Files.readString(dataDirectory.resolve(FILE));
        } catch (NoSuchFileException e) {
            return "";
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "cannot read " + dataDirectory + "; run the command as root or as the member's user", e);
        }
    }

    private void listen() {
        ChangeLog log = new ChangeLog();
        try {
            while (!tryListen(log)) {
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean tryListen(ChangeLog log) {
        if (isClosed) {
            return true;
        }
        try {
            if (server == null) {
                secret = UUID.randomUUID().toString();
                server = new LineServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), this::onRequest);
            }
            Files.deleteIfExists(file);
            Files.writeString(Files.createFile(file, PrivateFiles.fileMode(file)), server.port() + " " + secret);
            return true;
        } catch (IOException e) {
            log.log(Level.ERROR, "'stele continue' cannot reach this member, which keeps trying to listen: " + e);
            return false;
        }
    }

    private synchronized String onRequest(String line) {
        Matcher request = REQUEST.matcher(line);
        if (!request.matches() || !MessageDigest.isEqual(request.group(1).getBytes(UTF_8), secret.getBytes(UTF_8))) {
            return FAILED + "permission denied";
        }
        Outcome outcome = commands.computeIfAbsent(request.group(2), id -> begin(Long.parseLong(request.group(3))))
                .getNow(null);
        if (outcome == null) {
            return PENDING;
        }
        return (outcome.isContinued() ? DONE : FAILED) + outcome.text();
    }

    private CompletableFuture<Outcome> begin(long bump) {
        if (bump == SET_ASIDE) {
            return continuation.requestSetAside();
        }
        return CompletableFuture.supplyAsync(
                        () -> revisionJump.applyAsLong(bump), task -> Daemons.start("continue", task))
                .thenCompose(continuation::request)
                .exceptionally(failure -> new Outcome(false, "cannot continue: " + failure.getCause()));
    }

    private void withdraw() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {}, which is no longer valid: {}", file, e.toString());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        if (server != null) {
            withdraw();
            server.close();
        }
    }
}
