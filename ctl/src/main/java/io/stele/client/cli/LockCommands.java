package io.stele.client.cli;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/*
 * The commands lock and elect. They acquire, print the key, and hold on until a signal arrives or the session is lost.
 * A lock can also be held just while a program runs.
 */
final class LockCommands {
    private static final long TTL_OF_ELECTION = 60;

    /** A shutdown hook that releases the claim, as etcdctl does. It waits for a program that runs under the lock. */
    private static final class Release extends Thread {
        private final Claim claim;
        /** An error until the claim is held. */
        private int exitCode = CliException.ERROR;

        Release(Claim claim) {
            super("release");
            this.claim = claim;
        }

        @Override
        public synchronized void run() {
            claim.release();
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

    static int lock(Invocation invocation) {
        List<String> arguments = invocation.arguments();
        if (arguments.isEmpty()) {
            throw Invocation.badArguments("lock takes a lock name argument and an optional command to execute");
        }
        OutputFormat format = invocation.format();
        Claim claim = invocation.store().lock(arguments.get(0), invocation.number("ttl"));
        Release release = releaseOnSignal(claim);
        try {
            Reply.Range key = claim.await();
            return arguments.size() > 1
                    ? runWhileHeld(claim, release, key, arguments.subList(1, arguments.size()), invocation.console())
                    : hold(invocation, format, claim, release, key, "session expired");
        } finally {
            release.cancel();
        }
    }

    static int elect(Invocation invocation) {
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
        Store store = invocation.store();
        if (listen) {
            return observe(invocation, format, store);
        }
        Claim claim = store.campaign(arguments.get(0), arguments.get(1), TTL_OF_ELECTION);
        Release release = releaseOnSignal(claim);
        try {
            return hold(invocation, format, claim, release, claim.await(), "elect: session expired");
        } finally {
            release.cancel();
        }
    }

    private static int observe(Invocation invocation, OutputFormat format, Store store) {
        Console console = invocation.console();
        CompletableFuture<CliException> ended = new CompletableFuture<>();
        store.observe(invocation.arguments().get(0), leader -> {
            try {
                synchronized (console) {
                    format.range(leader);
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
            Claim claim,
            Release release,
            Reply.Range key,
            String whenLost) {
        release.hold();
        format.range(key);
        invocation.console().flush();
        claim.lost().join();
        throw new CliException(CliException.ERROR, whenLost);
    }

    private static Release releaseOnSignal(Claim claim) {
        Release release = new Release(claim);
        Runtime.getRuntime().addShutdownHook(release);
        return release;
    }

    private static int runWhileHeld(
            Claim claim, Release release, Reply.Range key, List<String> program, Console console) {
        try {
            int exitCode = release.after(() -> run(key, program, console));
            if (exitCode != 0) {
                throw new CliException(exitCode, "exit status " + exitCode);
            }
            return 0;
        } finally {
            claim.release();
        }
    }

    private static int run(Reply.Range key, List<String> program, Console console) {
        Map<String, String> variables = Map.of(
                "ETCD_LOCK_KEY", key.pairs().get(0).key(),
                "ETCD_LOCK_REV", String.valueOf(key.header().revision()));
        return ChildProgram.run(program, variables, console);
    }
}
