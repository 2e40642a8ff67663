package io.stele.gateway;

import static io.stele.gateway.Rpc.delete;
import static io.stele.gateway.Rpc.get;
import static io.stele.gateway.Rpc.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.KVGrpc;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

@TestInstance(Lifecycle.PER_CLASS)
class MetricsTest {
    private static final Pattern SAMPLE = Pattern.compile(
            "([a-zA-Z_:][a-zA-Z0-9_:]*)(\\{(?:[a-zA-Z_]+=\"[^\"\\\\\n]*\",?)+})? (-?[0-9.]+(?:E-?[0-9]+)?)");

    @AutoClose
    private final TestNode node = TestNode.temporary();

    /** The metrics page as a scraper parses it. */
    private static final class Page {
        final Map<String, String> types = new TreeMap<>();
        final Map<String, Double> samples = new HashMap<>();

        /** Reads line by line, as strictly as promtool does. */
        static Page parse(String text) {
            Page page = new Page();
            String helped = null;
            String family = null;
            assertTrue(text.endsWith("\n"));
            for (String line : text.lines().toList()) {
                String[] words = line.split(" ", 4);
                if (line.startsWith("# HELP ")) {
                    helped = words[2];
                    assertTrue(words.length == 4 && !words[3].isBlank(), line);
                } else if (line.startsWith("# TYPE ")) {
                    family = words[2];
                    assertEquals(helped, family, "help and type belong together");
                    assertTrue(words[3].matches("gauge|counter|histogram|summary"), line);
                    assertNull(page.types.put(family, words[3]), "twice: " + line);
                } else {
                    Matcher sample = SAMPLE.matcher(line);
                    assertTrue(sample.matches(), line);
                    assertEquals(family, familyOf(sample.group(1), page.types.get(family)), line);
                    String labels = sample.group(2) == null ? "" : sample.group(2);
                    assertNull(
                            page.samples.put(sample.group(1) + labels, Double.valueOf(sample.group(3))),
                            "twice: " + line);
                }
            }
            return page;
        }

        private static String familyOf(String name, String type) {
            return type.equals("histogram") || type.equals("summary")
                    ? name.replaceFirst("_(bucket|sum|count)$", "")
                    : name;
        }

        double value(String name) {
            assertNotNull(samples.get(name), name);
            return samples.get(name);
        }
    }

    @Test
    void shouldCountRequests() throws Exception {
        Page before = scrape();
        KVGrpc.KVBlockingStub kv = node.kv();
        for (int i = 0; i < 3; i++) {
            kv.put(put("key" + i, "v"));
        }
        kv.range(get("key1"));
        kv.deleteRange(delete("key", "kez").build());
        node.grant(100);
        Page after = scrape();
        assertGrown(3, "etcd_mvcc_put_total", before, after);
        assertGrown(15, "etcd_debugging_mvcc_total_put_size_in_bytes", before, after);
        assertGrown(3, "etcd_mvcc_delete_total", before, after);
        assertGrown(1, "etcd_mvcc_range_total", before, after);
        assertGrown(1, "etcd_debugging_lease_granted_total", before, after);
        assertGrown(4, "etcd_debugging_mvcc_current_revision", before, after);
        String put = "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";
        assertEquals(3, after.value("grpc_server_started_total{" + put));
        assertEquals(3, after.value("grpc_server_handled_total{grpc_code=\"OK\"," + put));
        assertEquals(1, after.value("etcd_server_has_leader"));
        assertEquals(1, after.value("etcd_server_is_leader"));
        double syncs = after.value("etcd_disk_wal_fsync_duration_seconds_count");
        assertTrue(syncs >= 5 && after.value("etcd_disk_wal_fsync_duration_seconds_sum") > 0);
        assertEquals(syncs, after.value("etcd_disk_wal_fsync_duration_seconds_bucket{le=\"+Inf\"}"));
        assertTrue(after.value("stele_proposal_duration_seconds{quantile=\"0.99\"}") > 0);
        assertTrue(after.value("stele_proposal_duration_seconds_count") >= 5);
    }

    @Test
    void shouldCountHealthChecks() throws Exception {
        double before = scrape().value("etcd_server_health_success");
        node.get("/health");
        node.get("/readyz");
        Page after = scrape();
        assertEquals(before + 1, after.value("etcd_server_health_success"));
        assertEquals(1, after.value("etcd_server_healthcheck{type=\"readyz\",name=\"linearizable_read\"}"));
    }

    private static void assertGrown(double by, String name, Page before, Page after) {
        assertEquals(before.value(name) + by, after.value(name), name);
    }

    private Page scrape() throws IOException, InterruptedException {
        return Page.parse(node.metrics());
    }
}
