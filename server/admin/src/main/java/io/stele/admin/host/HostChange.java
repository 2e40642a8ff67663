package io.stele.admin.host;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * The order in which every command changes a serving host.
 *
 * <p>Whether a command goes back depends on how well the member ran before, because a repair of several hosts restores
 * the quorum only at its end.
 *
 * @param trial finds out whether the change would work, and leaves the member and its files as they are
 * @param change makes the switch, and keeps what it replaces
 * @param verification observes what the command is about to claim
 * @param wayBack runs if the switch or the verification fails at any point, so it must cope with half a switch
 */
public record HostChange(Step trial, Step change, Step verification, Step wayBack) {
    /** One of the four steps. It fails by throwing. */
    public interface Step {
        void run() throws IOException, InterruptedException;
    }

    /** For a command: Ctrl-C, SIGTERM and a lost terminal also make it go back, before its process ends. */
    public void run() throws IOException {
        try (Signals signals = new Signals()) {
            run(signals::ignore);
        }
    }

    /** For a part of a larger change, which may run in a member. */
    public void runAsPart() throws IOException {
        run(() -> {});
    }

    private void run(Runnable onGoingBack) throws IOException {
        take(trial);
        try {
            take(change);
            take(verification);
        } catch (IOException | RuntimeException e) {
            onGoingBack.run();
            Thread.interrupted(); // the flag would close each file that the way back writes
            try {
                take(wayBack);
            } catch (IOException | RuntimeException second) {
                e.addSuppressed(second);
                throw new IOException(e.getMessage() + "; and while going back: " + second.getMessage(), e);
            }
            throw e;
        }
    }

    private static void take(Step step) throws IOException {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            step.run();
        } catch (InterruptedException e) {
            throw new IOException("the command was interrupted", e);
        }
    }

    /** Turns the JVM's shutdown into an interruption of the command, and delays it until the change has ended. */
    private static final class Signals implements AutoCloseable {
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private Thread command = Thread.currentThread();

        Signals() {
            Runtime.getRuntime().addShutdownHook(new Thread(this::onShutdown, "stele-go-back"));
        }

        private void onShutdown() {
            synchronized (this) {
                if (command != null) {
                    command.interrupt();
                }
            }
            ended.join();
        }

        synchronized void ignore() {
            command = null;
        }

        @Override
        public void close() {
            ignore();
            ended.complete(null);
        }
    }
}
