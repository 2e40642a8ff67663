package io.stele.node.auth;

import java.security.SecureRandom;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs slow cryptography off the node thread and hands the results back to it. Callers bound what they submit.
 *
 * <p>A node without threads, as in the simulator, never calls {@link #start}: work then runs inline and random bytes
 * follow from the seed. Results are delivered by {@link #doWork} in both modes.
 */
public final class AuthWorkers implements AutoCloseable {
    /** The password checks that run at once on few cores, and without threads. */
    static final int PASSWORD_THREADS_MIN = 2;

    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private RandomGenerator random;
    private int passwordThreadCount = PASSWORD_THREADS_MIN;
    private ExecutorService passwords;

    /** Apart from the passwords, so that a flood of logins does not delay clients that have a token. */
    private ExecutorService signatures;

    private Runnable wakeNode = () -> {};

    public AuthWorkers(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Switches to threads and secure randomness. Call it before the node thread starts. */
    public void start(Runnable nodeWaker) {
        wakeNode = nodeWaker;
        random = new SecureRandom();
        passwordThreadCount = passwordThreadCount(Runtime.getRuntime().availableProcessors());
        passwords = threads("stele-password", passwordThreadCount);
        signatures = threads("stele-jwt", 1);
    }

    /** The other half of the cores serves the clients that have logged in. */
    static int passwordThreadCount(int coreCount) {
        return Math.max(PASSWORD_THREADS_MIN, coreCount / 2);
    }

    int passwordThreadCount() {
        return passwordThreadCount;
    }

    public int doWork() {
        int workCount = 0;
        for (Runnable result = results.poll(); result != null; result = results.poll()) {
            result.run();
            workCount++;
        }
        return workCount;
    }

    @Override
    public void close() {
        if (passwords != null) {
            passwords.shutdownNow();
            signatures.shutdownNow();
        }
    }

    byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    <T> void runPasswordWork(Supplier<T> work, Consumer<T> onNodeThread) {
        run(passwords, work, onNodeThread);
    }

    <T> void runSignatureWork(Supplier<T> work, Consumer<T> onNodeThread) {
        run(signatures, work, onNodeThread);
    }

    private <T> void run(ExecutorService executor, Supplier<T> work, Consumer<T> onNodeThread) {
        Runnable task = () -> {
            try {
                T result = work.get();
                results.add(() -> onNodeThread.accept(result));
            } catch (RuntimeException | Error e) { // a bug, not bad input: it stops the node like any other
                results.add(() -> {
                    throw e;
                });
            }
            wakeNode.run();
        };
        if (executor == null) {
            task.run();
        } else {
            executor.execute(task);
        }
    }

    /** The threads start now: a first login that met the host's thread limit would stop the node. */
    private static ExecutorService threads(String name, int count) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        executor.prestartAllCoreThreads();
        return executor;
    }
}
