package io.stele.gateway.platform;

import com.sun.management.UnixOperatingSystemMXBean;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Metrics of the process and its JVM. */
public final class ProcessMetrics {

    private static final long BYTES_PER_KB = 1024;

    private final MetricsWriter out;
    private final Path status;

    public ProcessMetrics(MetricsWriter out) {
        this(out, Path.of("/proc/self/status"));
    }

    ProcessMetrics(MetricsWriter out, Path status) {
        this.status = status;
        this.out = out;
    }

    public void write() {
        var runtime = ManagementFactory.getRuntimeMXBean();
        out.family("process_start_time_seconds", "Process start time since the Unix epoch.", MetricType.GAUGE)
                .seconds(TimeUnit.MILLISECONDS.toNanos(runtime.getStartTime()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            out.family("process_cpu_seconds_total", "User and system CPU time.", MetricType.COUNTER)
                    .seconds(system.getProcessCpuTime());
            long filesMax = system.getMaxFileDescriptorCount();
            out.gauge("process_max_fds", "Limit on open file descriptors.", filesMax);
            out.gauge("os_fd_limit", "Limit on open file descriptors.", filesMax);
        }
        openFiles();
        memory();
        machine();
    }

    /** Omitted without /proc, where the JVM's own count would throw an error. */
    private void openFiles() {
        String[] open = status.resolveSibling("fd").toFile().list();
        if (open != null) {
            int files = open.length - 1; // without the listing's own
            out.gauge("process_open_fds", "Open file descriptors.", files);
            out.gauge("os_fd_used", "Open file descriptors.", files);
        }
    }

    /** Reads the memory figures from /proc, so they exist only on Linux. */
    private void memory() {
        try {
            for (String line : Files.readAllLines(status)) {
                if (line.startsWith("VmRSS:")) {
                    out.gauge("process_resident_memory_bytes", "Resident memory, including mapped files.", bytes(line));
                } else if (line.startsWith("VmSize:")) {
                    out.gauge("process_virtual_memory_bytes", "Virtual memory size.", bytes(line));
                }
            }
        } catch (IOException e) {
            // without /proc these metrics are omitted
        }
    }

    private static long bytes(String line) {
        return Long.parseLong(line.replaceAll("\\D", "")) * BYTES_PER_KB;
    }

    private void machine() {
        Runtime runtime = Runtime.getRuntime();
        out.gauge("stele_heap_used_bytes", "Bytes of the heap in use.", runtime.totalMemory() - runtime.freeMemory());
        out.gauge("stele_heap_committed_bytes", "Heap reserved by the JVM.", runtime.totalMemory());
        out.family("stele_buffers_bytes", "Bytes outside the heap.", MetricType.GAUGE);
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            out.label("pool", pool.getName()).value(pool.getMemoryUsed());
        }
        out.family("stele_gc_seconds_total", "Time in garbage collection.", MetricType.COUNTER);
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            out.label("collector", collector.getName())
                    .seconds(TimeUnit.MILLISECONDS.toNanos(collector.getCollectionTime()));
        }
        out.gauge(
                "stele_threads", "Threads.", ManagementFactory.getThreadMXBean().getThreadCount());
    }
}
