package io.stele.admin.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.migrate.ModelEtcd.Host;
import io.stele.transport.source.KeySourceException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One seed: the real {@link TakeOver}, {@link Roster} and {@link ReadOnlyGuard} between a {@link ModelEtcd}, clients
 * that write whenever they can, a stop script, and an operator who does only what the command's lines name.
 *
 * <p>A fault may come before any call. The one exception is that the guard gets one round to connect to a member that
 * has started again.
 */
final class ModelTakeOver implements Parties, StopCommand, TakeOver.Clock {
    private static final Pattern READ_ONLY_LINE = Pattern.compile("etcd is fenced at revision (\\d+)");
    private static final int RUNS_MAX = 40;
    private static final int PAUSES_MAX = 2000;

    enum Place {
        CHECK,
        READ_ONLY,
        COPY,
        STOP,
        GUARD,
        SERVE
    }

    enum Fault {
        KILL_COMMAND,
        SIGNAL,
        KILL_SCRIPT,
        KILL_MEMBER,
        CRASH_AND_RESTART_MEMBER,
        DISARM,
        DISARM_WRITE_AND_STOP,
        STOP_STELE
    }

    /** A fault that strikes in a step. */
    record Strike(Place place, Fault fault) {}

    /** Unwinds the command, whose calls have no effect from then on. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final List<String> trace = new ArrayList<>();

    private final Random random;
    private final ModelEtcd etcd;
    private final List<String> endpoints;
    private final Queue<Strike> plan = new ArrayDeque<>();
    private final Set<Strike> struck;
    private final UnaryOperator<Roster> guarded;
    private final boolean hasScript;
    private final boolean hasMirror;
    private final List<Script> scripts = new ArrayList<>();
    private final Queue<Host> restarting = new ArrayDeque<>();

    private long steleRevision = 1;
    private boolean isSteleUp = true;
    private boolean serves;

    /** What the operator has read and knows; 0 after a disarm. */
    private long readOnlyRevision;

    private String unreadLine = "";
    private String lastLine = "";
    private boolean vouches;

    private TakeOver command;
    private Roster roster;
    private Script script;
    private Place place = Place.CHECK;
    private boolean isKilled;
    private boolean isPastThePoint;
    private boolean hasLostQuorum;

    /** Whether the guard's last round began without a quorum, so that it must have noticed. */
    private boolean pausedWithoutQuorum;

    private boolean isCalm;
    private int pauseCount;

    /** Stops one member at a time, and outlives the command. */
    private final class Script {
        final Queue<Host> left;
        final boolean powersOff = random.nextInt(5) == 0;
        final Progress end = List.of(Progress.ended(0), Progress.ended(0), Progress.ended(1), Progress.RUNNING)
                .get(random.nextInt(4));
        Progress progress = Progress.RUNNING;

        Script() {
            List<Host> hosts = new ArrayList<>(etcd.hosts);
            Collections.shuffle(hosts, random);
            left = new ArrayDeque<>(hosts);
        }

        void advance() {
            if (!progress.isRunning()) {
                return;
            }
            Host host = left.poll();
            if (host == null) {
                progress = end;
            } else {
                restarting.remove(host);
                host.stop();
                host.isOff |= powersOff;
            }
        }

        void kill() {
            progress = progress.isRunning() ? Progress.ended(137) : progress;
        }
    }

    /** {@code struck} collects the faults. {@code guarded} lets a test weaken the guard. */
    ModelTakeOver(long seed, Set<Strike> struck, UnaryOperator<Roster> guarded) {
        this.struck = struck;
        this.guarded = guarded;
        random = new Random(new Random(seed).nextLong());
        etcd = new ModelEtcd(1 + 2 * random.nextInt(3), random.nextInt(4) / 3);
        etcd.onCall = this::tick;
        endpoints = List.of(etcd.hosts.get(0).endpoint);
        hasScript = random.nextInt(4) > 0;
        hasMirror = random.nextBoolean();
        Place[] places = Place.values();
        Fault[] faults = Fault.values();
        plan.add(
                new Strike(places[(int) (seed % places.length)], faults[(int) (seed / places.length % faults.length)]));
        for (int left = random.nextInt(4); left > 0; left--) {
            boolean waits = random.nextBoolean(); // most of the time passes there
            plan.add(new Strike(waits ? Place.GUARD : any(List.of(places)), any(List.of(faults))));
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Runs the command until Stele serves. */
    void play() throws InterruptedException {
        for (int runCount = 0; !serves; runCount++) {
            assertTrue(runCount < RUNS_MAX, "the actions that the command names do not end the take-over");
            runCommand();
        }
        assertTrue(etcd.hasStopped(), "both clusters serve");
    }

    private void runCommand() throws InterruptedException {
        isKilled = false;
        isPastThePoint = false;
        hasLostQuorum = false;
        pausedWithoutQuorum = false;
        script = null;
        lastLine = "";
        unreadLine = "";
        command = new TakeOver(this, this, this, this::onLine);
        boolean wasReadOnly = etcd.isReadOnly;
        try {
            if (vouches) {
                vouches = false;
                command.finish(readOnlyRevision);
            } else {
                command.run();
            }
            assertTrue(serves, "the command has succeeded, but Stele does not serve");
        } catch (Killed | CompletionException e) {
            assertTrue(isKilled, e::toString);
            trace.add("killed");
        } catch (IOException | KeySourceException e) {
            trace.add("error: " + e.getMessage());
            String said = e.getMessage() + "; " + lastLine;
            assertTrue(
                    !etcd.isReadOnly || wasReadOnly || isPastThePoint || hasLostQuorum,
                    "a failure before the point of no return has left etcd read-only");
            obey(said);
        }
    }

    private void onLine(String line) {
        if (isKilled) {
            return;
        }
        trace.add(line);
        Matcher readOnly = READ_ONLY_LINE.matcher(line);
        if (readOnly.lookingAt() && etcd.isReadOnly) {
            readOnlyRevision = Long.parseLong(readOnly.group(1));
        }
        if (line.contains("etcd takes writes again")) {
            assertFalse(etcd.isReadOnly, line);
        }
        lastLine = line;
        unreadLine = line;
    }

    /** The operator. */
    private void obey(String said) {
        boolean canVouch = etcd.hasStopped() && restarting.isEmpty() && readOnlyRevision > 0;
        if (said.contains("Stele is down")) {
            isSteleUp = true;
        } else if (said.contains("take over with --stopped-at") && canVouch) {
            vouches = true;
            scripts.forEach(Script::kill); // by Ctrl-C
            command.requestEnd();
        } else if (said.contains("start etcd's members") || said.contains("; start it,")) {
            restarting.clear();
            etcd.hosts.forEach(Host::start);
            vouches = false;
            isCalm = true;
        } else if (said.contains("stop etcd's members") && !etcd.hasStopped()) {
            restarting.clear();
            any(etcd.hosts.stream().filter(host -> host.runs).toList()).stop();
        }
    }

    // ---- time and faults

    private void enter(Place next) {
        place = next;
        tick();
    }

    private void tick() {
        if (isKilled) {
            throw new Killed();
        }
        boolean isOneCall = place == Place.READ_ONLY || place == Place.STOP || place == Place.SERVE;
        if (!isCalm && !plan.isEmpty() && plan.peek().place == place && (isOneCall || random.nextInt(3) == 0)) {
            struck.add(plan.peek());
            strike(plan.remove().fault);
        }
        etcd.tryWrite();
        if (hasMirror && isSteleUp && etcd.hasQuorum() && random.nextBoolean()) {
            steleRevision = etcd.revision;
        }
        if (random.nextInt(12) == 0) {
            scripts.forEach(Script::advance);
        }
        hasLostQuorum |= !etcd.hasQuorum();
    }

    private void strike(Fault fault) {
        trace.add(fault + " in " + place);
        switch (fault) {
            case KILL_COMMAND -> {
                isKilled = true;
                throw new Killed();
            }
            case SIGNAL -> command.requestEnd();
            case KILL_SCRIPT -> scripts.forEach(Script::kill);
            case KILL_MEMBER -> any(etcd.hosts).stop();
            case CRASH_AND_RESTART_MEMBER -> {
                Host host = any(etcd.hosts);
                if (host.runs) {
                    host.stop();
                    restarting.add(host);
                }
            }
            case DISARM -> disarm();
            case DISARM_WRITE_AND_STOP -> {
                disarm();
                etcd.tryWrite();
                etcd.hosts.forEach(Host::stop);
            }
            case STOP_STELE -> isSteleUp = false;
        }
    }

    private void disarm() {
        if (etcd.hasQuorum()) {
            etcd.isReadOnly = false;
            readOnlyRevision = 0;
        }
    }

    @Override
    public long nowNs() {
        return TimeUnit.SECONDS.toNanos(pauseCount);
    }

    @Override
    public void pause() {
        assertTrue(++pauseCount < PAUSES_MAX, "the command waits, and the action that it names does not help");
        isPastThePoint |= pausedWithoutQuorum;
        isCalm = false;
        tick();
        if (!unreadLine.isEmpty()) {
            obey(unreadLine);
            unreadLine = "";
        }
        if (!restarting.isEmpty() && !etcd.hasStopped() && random.nextBoolean()) {
            restarting.remove().start();
            isCalm = true;
        }
        if (etcd.hasStopped()) {
            restarting.clear(); // the manual forbids a start from here on
        }
        hasLostQuorum |= !etcd.hasQuorum();
        pausedWithoutQuorum = !etcd.hasQuorum() && etcd.hosts.stream().noneMatch(host -> host.isOff);
    }

    // ---- the script

    @Override
    public void check() {}

    @Override
    public boolean start() {
        enter(Place.STOP);
        if (hasScript) {
            script = new Script();
            scripts.add(script);
        }
        isPastThePoint |= hasScript;
        place = Place.GUARD;
        return hasScript;
    }

    @Override
    public Progress progress() {
        return script == null ? Progress.NONE : script.progress;
    }

    // ---- the clusters

    @Override
    public boolean isDone() throws IOException {
        isCalm = false;
        enter(Place.CHECK);
        requireStele();
        return serves;
    }

    private void requireStele() throws IOException {
        if (!isSteleUp) {
            throw new IOException("Stele is down");
        }
    }

    @Override
    public boolean isReadOnly() throws IOException {
        tick();
        if (!etcd.hosts.get(0).runs || !etcd.hasQuorum()) {
            throw new IOException("cannot reach etcd" + IF_STOPPED);
        }
        isPastThePoint |= etcd.isReadOnly;
        return etcd.isReadOnly;
    }

    @Override
    public void check(boolean isStopping) throws IOException {
        roster = Roster.find(etcd, endpoints, etcd.members(), isStopping);
        copy();
    }

    private void copy() throws IOException {
        requireStele();
        etcd.requireQuorum();
        steleRevision = etcd.revision;
    }

    @Override
    public void makeReadOnly(boolean isRaised) throws IOException {
        enter(Place.READ_ONLY);
        assertTrue(isRaised || !isPastThePoint, "the alarm is disarmed after the point of no return");
        etcd.requireQuorum();
        etcd.isReadOnly = isRaised;
        readOnlyRevision = 0;
    }

    @Override
    public ReadOnlyGuard copyRest(boolean isStopping) throws IOException {
        enter(Place.COPY);
        copy();
        return new ReadOnlyGuard(guarded.apply(roster), etcd, Runnable::run, steleRevision, ModelEtcd.ACCESS_NUMBER);
    }

    @Override
    public void requireStopped() {
        assertTrue(etcd.hasStopped());
    }

    @Override
    public boolean serve(long revision) throws IOException {
        enter(Place.SERVE);
        isPastThePoint = true;
        place = Place.GUARD;
        requireStele();
        if (revision == steleRevision) {
            assertTrue(etcd.hasStopped(), "both clusters serve");
            assertEquals(etcd.revision, revision, "an acknowledged write is lost");
            serves = true;
        }
        return serves;
    }

    @Override
    public void close() {}
}
