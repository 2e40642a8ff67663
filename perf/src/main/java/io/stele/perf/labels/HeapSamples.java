package io.stele.perf.labels;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.perf.load.BenchException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The peak heap of a member, read from its metrics once a second. */
final class HeapSamples implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final URI metrics;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> sampling;
    private double usedMax;
    private double committedMax;

    HeapSamples(String endpoint) {
        metrics = URI.create("http://" + endpoint + "/metrics");
        sampling = timer.scheduleWithFixedDelay(this::sample, 0, 1, TimeUnit.SECONDS);
    }

    /** The most bytes in use, garbage included, and the most that the JVM had reserved. */
    record Peak(double used, double committed) {}

    synchronized Peak peak() {
        if (sampling.isDone()) {
            throw new BenchException("a sample of " + metrics + " failed");
        }
        sample();
        return new Peak(usedMax, committedMax);
    }

    private synchronized void sample() {
        try {
            URLConnection connection = metrics.toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(TIMEOUT_MS);
            try (InputStream in = connection.getInputStream()) {
                String text = new String(in.readAllBytes(), UTF_8);
                usedMax = Math.max(usedMax, gauge(text, "stele_heap_used_bytes "));
                committedMax = Math.max(committedMax, gauge(text, "stele_heap_committed_bytes "));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private double gauge(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow(() -> new BenchException(metrics + " has no " + name));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
