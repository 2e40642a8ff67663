package io.stele.server.tracing;

import io.stele.node.diagnostics.SpanSink;
import io.stele.protocol.HostAndPort;
import io.stele.protocol.Secrets;
import io.stele.settings.ConfigException;
import io.stele.settings.TracingConfig;
import io.stele.settings.Version;
import io.stele.transport.tracing.RequestSpan;
import io.stele.transport.tracing.TraceExporter;
import io.stele.transport.tracing.TraceExporterProvider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries sampled requests from the node thread to a thread that exports them in batches. The node thread takes no
 * lock. A request that finds the queue full is dropped with all its stages, and a batch that fails is not sent again.
 */
public final class SpanQueue implements SpanSink, AutoCloseable {
    static final int QUEUED_MAX = 4096;
    static final int BATCH_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(SpanQueue.class);
    private static final long EXPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_MS = 1000;
    private static final String NO_EXPORTER =
            "--enable-distributed-tracing needs stele-gateway, opentelemetry-exporter-otlp"
                    + " and opentelemetry-exporter-sender-grpc-managed-channel on the class path";

    private final OneToOneConcurrentArrayQueue<RequestSpan> queue = new OneToOneConcurrentArrayQueue<>(QUEUED_MAX);
    private final AtomicLong exportedCount = new AtomicLong();
    private final AtomicLong droppedCount = new AtomicLong();
    private final TraceExporter exporter;
    private final Thread thread = new Thread(this::run, "stele-tracing");
    private volatile boolean isClosing;

    private static final class NoExporter implements TraceExporter {
        @Override
        public boolean export(List<RequestSpan> requests) {
            return false;
        }

        @Override
        public void close() {}
    }

    SpanQueue(TraceExporter exporter) {
        this.exporter = exporter;
        thread.setDaemon(true);
        thread.start();
    }

    /** Does not wait for the collector. If spans cannot be exported, it logs why, and they count as dropped. */
    public static SpanQueue start(TracingConfig config, String memberName) {
        Map<String, String> resource = new HashMap<>();
        resource.put("service.name", config.serviceName());
        resource.put("service.version", Version.NUMBER);
        resource.put("stele.member.name", memberName);
        if (!config.instanceId().isEmpty()) {
            resource.put("service.instance.id", config.instanceId());
        }
        int rate = Math.max(0, Math.min(config.samplingRate(), TracingConfig.SAMPLING_RATE_MAX));
        if (rate != config.samplingRate()) {
            LOG.warn("--distributed-tracing-sampling-rate {} is out of range; using {}", config.samplingRate(), rate);
        }
        HostAndPort collector = config.collector();
        String address = Secrets.ofProcess().redact(collector.host())
                + (collector.port() < 0 ? "" : " port " + collector.port());
        String cause;
        try {
            TraceExporter exporter = ServiceLoader.load(TraceExporterProvider.class)
                    .findFirst()
                    .orElseThrow(() -> new ConfigException(NO_EXPORTER))
                    .open(collector, resource);
            LOG.info("distributed tracing is on: exporting to {}, sampling rate {} per million", address, rate);
            return new SpanQueue(exporter);
        } catch (NoClassDefFoundError e) {
            cause = NO_EXPORTER + ": " + e.getMessage() + " is missing";
        } catch (RuntimeException e) {
            cause = e.getMessage();
        }
        LOG.error("cannot export spans to '{}': {}; the member serves without tracing", address, cause);
        return new SpanQueue(new NoExporter());
    }

    /** Exports what is queued, if the collector takes it within a second. */
    @Override
    public void close() {
        isClosing = true;
        LockSupport.unpark(thread);
        try {
            thread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }

    @Override
    public void offer(Supplier<RequestSpan> request) {
        int count = queue.size();
        if (count == QUEUED_MAX || !queue.offer(request.get())) {
            droppedCount.incrementAndGet();
        } else if (count == BATCH_MAX) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public long exportedCount() {
        return exportedCount.get();
    }

    @Override
    public long droppedCount() {
        return droppedCount.get();
    }

    private void run() {
        try (exporter) {
            while (!thread.isInterrupted() && !(isClosing && queue.isEmpty())) {
                if (queue.size() < BATCH_MAX && !isClosing) {
                    LockSupport.parkNanos(EXPORT_INTERVAL_NS);
                }
                List<RequestSpan> batch = new ArrayList<>();
                if (queue.drainTo(batch, BATCH_MAX) > 0) {
                    (exporter.export(batch) ? exportedCount : droppedCount).addAndGet(batch.size());
                }
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.error("the span exporter has failed: requests are served, but not traced until a restart", e);
        }
    }
}
