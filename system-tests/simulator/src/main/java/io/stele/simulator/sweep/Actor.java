package io.stele.simulator.sweep;

import io.stele.simulator.single.World;
import io.stele.simulator.workload.RequestWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** What a {@link Script} can do. */
public final class Actor {
    private static final byte[] NONE = {};

    private final World world;
    private int client;
    private int fill;

    Actor(World world) {
        this.world = world;
    }

    /** Sends the following requests from another client. */
    public Actor as(int number) {
        client = 1 + number;
        return this;
    }

    public Actor put(String key, int valueLength) {
        return put(key, valueLength, 0);
    }

    public Actor put(String key, int valueLength, long lease) {
        byte[] value = new byte[valueLength];
        java.util.Arrays.fill(value, (byte) ++fill);
        return send("put " + key, new RequestWriter().put(bytes(key), value, lease, 0));
    }

    public Actor get(String key) {
        return send("get " + key, new RequestWriter().get(bytes(key)));
    }

    public Actor delete(String from, String end) {
        return send("delete " + from, new RequestWriter().delete(bytes(from), bytes(end), true));
    }

    public Actor compact(int back) {
        long revision = Math.max(1, world.revision() - back);
        return send("compact " + revision, new RequestWriter().compact(revision, true));
    }

    public Actor grant(long lease) {
        return send("grant lease " + lease, new RequestWriter().leaseGrant(lease, 1000));
    }

    public Actor revoke(long lease) {
        return send("revoke lease " + lease, new RequestWriter().leaseRevoke(lease));
    }

    /** Any other request. */
    public Actor send(String text, RequestWriter request) {
        world.send(Math.max(1, client), request, text);
        return this;
    }

    /** Runs until every client has its replies. */
    public Actor await() {
        world.runUntil("answered", world::isQuiet);
        return this;
    }

    /** Runs only the node thread, so appended entries wait for an fsync. */
    public Actor nodeOnly(int cycles) {
        world.nodeCycles(cycles);
        return this;
    }

    /** Runs every actor for this many rounds. */
    public Actor idle(int rounds) {
        world.rounds(rounds);
        return this;
    }

    /** Stops the node cleanly and restarts it. */
    public Actor restart() {
        world.close();
        return start();
    }

    /** The process is killed and starts again. */
    public Actor kill() {
        world.kill();
        return start();
    }

    private Actor start() {
        world.boot();
        return idleUntilReady();
    }

    Actor idleUntilReady() {
        world.runUntil("ready", world::isReady);
        return this;
    }

    /** Repeats a command. */
    static Consumer<Actor> times(int count, java.util.function.ObjIntConsumer<Actor> command) {
        return actor -> {
            for (int i = 0; i < count; i++) {
                command.accept(actor, i);
            }
        };
    }

    static byte[] bytes(String text) {
        return text.isEmpty() ? NONE : text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
