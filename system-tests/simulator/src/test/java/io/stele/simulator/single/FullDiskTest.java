package io.stele.simulator.single;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.NodeSettings;
import io.stele.simulator.Ports;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.Ballast;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Another process fills the disk between two space checks. The node survives, and accepts writes once space returns.
 */
class FullDiskTest {
    private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";
    private static final byte[] ONE_KEY = {};

    private final World world = new World(settings(), Ports.NO_BUGS, 2, null);
    private int keys;

    private static NodeSettings settings() {
        NodeSettings settings = new NodeSettings();
        settings.ballastBytes = 1024 * 1024;
        settings.checkpointBytes = 32 * 1024;
        return settings;
    }

    @Test
    @Tag("slow")
    void shouldRefusePutsAndLetDeletesFreeSpace() {
        world.boot();
        world.runUntil("ready", world::isReady);
        for (int i = 0; i < 300; i++) {
            assertEquals(null, put());
        }
        assertTrue(world.host.disk().names().contains(Ballast.NAME));

        world.host.fillDisk(0);
        int accepted = fill();
        assertTrue(accepted < 3000, accepted + " puts on a full disk");
        assertFalse(world.host.disk().names().contains(Ballast.NAME), "the ballast is released");
        assertTrue(world.node().isOutOfSpace());

        for (int i = 0; i < keys; i++) {
            byte[] key = key(i);
            assertEquals(null, call("delete", new RequestWriter().delete(key, ONE_KEY, true)), "delete " + i);
        }
        assertEquals(null, call("compact", new RequestWriter().compact(world.revision(), true)));
        assertEquals(NO_SPACE, put());
        world.verify();

        world.host.freeDisk();
        world.runUntil("there is space", () -> !world.node().isOutOfSpace());
        assertTrue(world.host.disk().names().contains(Ballast.NAME), "the ballast is reserved again");
        assertEquals(null, put());
        world.verify();
        world.kill();
        world.boot();
        world.verify();
        world.close();
    }

    /** The node starts on a disk that is full and has no ballast on it. */
    @Test
    void shouldStartOnAFullDisk() {
        world.boot();
        world.runUntil("ready", world::isReady);
        for (int i = 0; i < 100; i++) {
            put();
        }
        world.host.fillDisk(0);
        fill();
        world.kill();
        world.boot();
        world.verify();
        world.host.freeDisk();
        world.runUntil("there is space", () -> !world.node().isOutOfSpace());
        assertEquals(null, put());
        world.close();
    }

    /** Puts until one is refused. */
    private int fill() {
        int accepted = 0;
        String error = put();
        while (error == null) {
            accepted++;
            error = put();
        }
        assertEquals(NO_SPACE, error);
        return accepted;
    }

    private String put() {
        byte[] key = key(keys);
        String error = call("put", new RequestWriter().put(key, new byte[600], 0, 0));
        keys += error == null ? 1 : 0;
        return error;
    }

    private static byte[] key(int number) {
        return String.format(Locale.ROOT, "key %06d", number).getBytes(StandardCharsets.UTF_8);
    }

    /** The reply's error, or null. */
    private String call(String text, RequestWriter request) {
        Call call = world.send(1, request, text);
        world.runUntil("answered", world::isQuiet);
        return call.error();
    }
}
