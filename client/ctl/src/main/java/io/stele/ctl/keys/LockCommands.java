package io.stele.ctl.keys;

import static io.stele.ctl.command.Connection.await;

import io.stele.client.Bytes;
import io.stele.client.GetResult;
import io.stele.client.Header;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.ChildProgram;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntSupplier;

/**
 * The commands lock and elect. They acquire, print the key, and hold on until a signal arrives or the session is lost.
 * A lock can also be held just while a program runs.
 */
public final class LockCommands {
    private static final long TTL_OF_ELECTION = 60;

    /** A shutdown hook that releases the claim, as etcdctl does. It waits for a program that runs under the lock. */
    private static final class Release extends Thread {
        private final LeaseSession session;
        /** An error until the claim is held. */
        private int exitCode = CliException.ERROR;

        Release(LeaseSession session) {
            super("release");
            this.session = session;
        }

        @Override
        public synchronized void run() {
            release(session);
            Runtime.getRuntime().halt(exitCode);
        }

        /** The claim is held, so a signal is now the normal way to end. */
        synchronized void hold() {
            exitCode = 0;
        }

        /** Runs a program. The hook waits for its end, because both are synchronized. */
        synchronized int after(IntSupplier command) {
            exitCode = command.getAsInt();
            return exitCode;
        }

        void cancel() {
            try {
                Runtime.getRuntime().removeShutdownHook(this);
            } catch (IllegalStateException e) {
                new CompletableFuture<Void>().join(); // the hook is already running, and will end the process
            }
        }
    }

    private LockCommands() {}

    public static int lock(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.isEmpty()) {
            throw Invocation.badArguments("lock takes a lock name argument and an optional command to execute");
        }
        OutputFormat format = invocation.format();
        SteleClient client = invocation.client();
        LeaseSession session =
                await(LeaseSession.open(client, invocation.number("ttl"))).singleUse();
        Release release = releaseOnSignal(session);
        try {
            GetResult key = acquire(
                    client,
                    new Mutex(session, Octets.toBytes(arguments.get(0))).lock().thenApply(Mutex.Held::key));
            return arguments.size() > 1
                    ? runWhileHeld(invocation, session, release, key, arguments.subList(1, arguments.size()))
                    : hold(invocation, format, session, release, key, "session expired");
        } finally {
            release.cancel();
        }
    }

    public static int elect(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.size() != 1 && arguments.size() != 2) {
            throw Invocation.badArguments("elect takes one election name argument and an optional proposal argument");
        }
        boolean listen = invocation.flag("listen");
        if (arguments.size() == 1 && !listen) {
            throw Invocation.badArguments("no proposal argument but -l not set");
        }
        if (arguments.size() == 2 && listen) {
            throw Invocation.badArguments("proposal given but -l is set");
        }
        OutputFormat format = invocation.format();
        SteleClient client = invocation.client();
        Election election = new Election(client, Octets.toBytes(arguments.get(0)));
        if (listen) {
            return observe(invocation, format, election);
        }
        LeaseSession session = await(LeaseSession.open(client, TTL_OF_ELECTION)).singleUse();
        Release release = releaseOnSignal(session);
        try {
            GetResult key = acquire(
                    client,
                    election.campaign(session, Octets.toBytes(arguments.get(1))).thenApply(Election.Leadership::key));
            return hold(invocation, format, session, release, key, "elect: session expired");
        } finally {
            release.cancel();
        }
    }

    /** Waits until the lock or the leadership is held, and reads its key. */
    private static GetResult acquire(SteleClient client, CompletableFuture<Bytes> held) {
        Bytes key;
        try {
            key = held.join();
        } catch (CompletionException e) {
            throw new CliException(
                    CliException.ERROR, Octets.utf8(String.valueOf(e.getCause().getMessage())));
        }
        GetResult found = await(client.kv().get(key));
        if (found.pairs().isEmpty()) {
            throw new CliException(CliException.ERROR, "lock lost on init");
        }
        return found;
    }

    /** Ends the session, so that no key stays behind. */
    private static void release(LeaseSession session) {
        try {
            session.revoke().join();
        } catch (CompletionException e) {
            // The lease expires by itself.
        }
    }

    private static int observe(Invocation invocation, OutputFormat format, Election election) {
        Console console = invocation.console();
        CompletableFuture<CliException> ended = new CompletableFuture<>();
        election.observe(leader -> {
            try {
                synchronized (console) {
                    format.range(new GetResult(new Header(0, 0, leader.modRevision(), 0), List.of(leader), 1, false));
                    console.flush();
                }
            } catch (CliException e) {
                ended.complete(e);
            }
        });
        throw ended.join(); // until output cannot be written, or a signal ends the process
    }

    private static int hold(
            Invocation invocation,
            OutputFormat format,
            LeaseSession session,
            Release release,
            GetResult key,
            String whenLost) {
        release.hold();
        format.range(key);
        invocation.console().flush();
        session.lost().join();
        throw new CliException(CliException.ERROR, whenLost);
    }

    private static Release releaseOnSignal(LeaseSession session) {
        Release release = new Release(session);
        Runtime.getRuntime().addShutdownHook(release);
        return release;
    }

    private static int runWhileHeld(
            Invocation invocation, LeaseSession session, Release release, GetResult key, List<String> program) {
        try {
            int exitCode = release.after(() -> run(invocation, key, program));
            if (exitCode != 0) {
                throw new CliException(exitCode, "exit status " + exitCode);
            }
            return 0;
        } finally {
            release(session);
        }
    }

    private static int run(Invocation invocation, GetResult key, List<String> program) {
        Map<String, String> variables = Map.of(
                "ETCD_LOCK_KEY", Octets.of(key.first().key()),
                "ETCD_LOCK_REV", String.valueOf(key.header().revision()));
        int exitCode = ChildProgram.run(program, variables, invocation.console());
        if (exitCode == 0
                && await(invocation.client().kv().get(key.first().key()))
                        .pairs()
                        .isEmpty()) {
            throw new CliException(
                    CliException.ERROR, "the lock was lost while the command ran, so another client may have held it");
        }
        return exitCode;
    }
}
