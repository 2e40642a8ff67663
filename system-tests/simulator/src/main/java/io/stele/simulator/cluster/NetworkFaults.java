package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.simulator.Decision;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.SplittableRandom;

/**
 * The network fault model. Each direction of each link can be cut or clogged, or can flap. Otherwise a frame's fate
 * depends only on the seed, the link and the frame's number on it.
 */
final class NetworkFaults implements SimPeerFaults {
    private static final int MEMBERS_MAX = 64;
    private static final int FALSE_REPORTS_PER_MILLION = 200;

    /** A link that is up for the first {@code upNs} of each period. */
    record Flap(long periodNs, long upNs, long phaseNs) {
        boolean isDown(long nowNs) {
            return Math.floorMod(nowNs + phaseNs, periodNs) >= upNs;
        }
    }

    private final ClusterWorld world;
    private final NetworkFaultOptions options;
    private final boolean[] cut = new boolean[MEMBERS_MAX * MEMBERS_MAX];
    private final long[] clogUntilNs = new long[MEMBERS_MAX * MEMBERS_MAX];
    private final Flap[] flaps = new Flap[MEMBERS_MAX * MEMBERS_MAX];
    private final long[] frameCounts = new long[MEMBERS_MAX * MEMBERS_MAX];

    /** The member whose bulk frames share a narrow link, the time for each frame, and when that link is next free. */
    private SimMember narrowSender;

    private long narrowFrameNs;
    private long narrowFreeNs;
    private long narrowUntilNs;
    private int stormLost;
    private boolean isFair;
    private boolean isRepeat;

    NetworkFaults(ClusterWorld world, NetworkFaultOptions options) {
        this.world = world;
        this.options = options;
    }

    /** Ends all network faults, including random loss and long delays. */
    void clear() {
        isFair = true;
        calm();
    }

    /** Undoes {@link #clear}, with at least this loss. */
    void resume(int lostOfMillion) {
        isFair = false;
        storm(lostOfMillion);
    }

    /** All links work again. */
    void calm() {
        for (int link = 0; link < cut.length; link++) {
            cut[link] = false;
            clogUntilNs[link] = 0;
            flaps[link] = null;
        }
        stormLost = 0;
        narrowUntilNs = 0;
    }

    void storm(int lostOfMillion) {
        stormLost = lostOfMillion;
    }

    void cut(SimMember from, SimMember to) {
        cut[link(from, to)] = true;
    }

    void cutBothWays(SimMember one, SimMember other) {
        cut(one, other);
        cut(other, one);
    }

    void isolate(SimMember member) {
        for (SimMember other : world.members) {
            if (other != member) {
                cutBothWays(member, other);
            }
        }
    }

    void clog(SimMember from, SimMember to, long untilNs) {
        clogUntilNs[link(from, to)] = untilNs;
    }

    void narrow(SimMember sender, long frameNs, long untilNs) {
        narrowSender = sender;
        narrowFrameNs = frameNs;
        narrowUntilNs = untilNs;
    }

    void flap(SimMember from, SimMember to, Flap flap) {
        flaps[link(from, to)] = flap;
    }

    /** Whether frames pass in both directions now. */
    boolean connects(SimMember one, SimMember other) {
        return isOpen(link(one, other)) && isOpen(link(other, one));
    }

    private boolean isOpen(int link) {
        long nowNs = world.time.nanoTime();
        return !cut[link] && clogUntilNs[link] <= nowNs && (flaps[link] == null || !flaps[link].isDown(nowNs));
    }

    boolean isCut() {
        for (boolean each : cut) {
            if (each) {
                return true;
            }
        }
        return false;
    }

    private static int link(SimMember from, SimMember to) {
        return from.number * MEMBERS_MAX + to.number;
    }

    private int link(long from, long to) {
        SimMember sender = world.memberById(from);
        SimMember receiver = world.memberById(to);
        return sender == null || receiver == null ? -1 : link(sender, receiver);
    }

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        boolean isLater = isRepeat;
        isRepeat = false;
        int link = link(from, to);
        if (link < 0 || cut[link] || (flaps[link] != null && flaps[link].isDown(world.time.nanoTime()))) {
            return -1;
        }
        SplittableRandom random =
                new SplittableRandom(Prng.hash(world.prng.seed(), Decision.NETWORK, link, ++frameCounts[link]));
        if (!isFair && random.nextInt(NetworkFaultOptions.MILLION) < Math.max(options.lost, stormLost)) {
            world.coverage.note(BackgroundFault.FRAME_LOST);
            return -1;
        }
        long delayNs = isFair ? Math.min(options.delayNs, MS_NS) : delayNs(random, isLater);
        SimMember sender = world.memberById(from);
        delayNs +=
                sender.threads.blockedNs() + world.run.environment.oneWayNs(sender.number, world.memberById(to).number);
        long nowNs = world.time.nanoTime();
        if (clogUntilNs[link] > nowNs) {
            delayNs += clogUntilNs[link] - nowNs;
        }
        if (sender == narrowSender && streamKind == StreamKind.BULK && nowNs < narrowUntilNs) {
            narrowFreeNs = Math.min(Math.max(narrowFreeNs, nowNs) + narrowFrameNs, narrowUntilNs);
            delayNs += narrowFreeNs - nowNs;
        }
        world.memberById(to).wake(nowNs + delayNs);
        return delayNs;
    }

    private long delayNs(SplittableRandom random, boolean isLater) {
        long delayNs = options.delayNs;
        if (options.jitterNs > 0) {
            world.coverage.note(BackgroundFault.FRAME_JITTER);
            delayNs += ClusterOptions.around(random, options.jitterNs) / 4;
        }
        return isLater ? delayNs + random.nextLong(options.repeatDelayNs) : delayNs;
    }

    @Override
    public boolean repeats(long from, long to, StreamKind streamKind, int length) {
        isRepeat = happens(from, to, BackgroundFault.FRAME_REPEATED, options.repeated, frameCount(from, to));
        return isRepeat;
    }

    @Override
    public int flippedBit(long from, long to, int bits) {
        if (!happens(from, to, BackgroundFault.FRAME_CORRUPTED, options.flipped, frameCount(from, to))) {
            return -1;
        }
        int link = link(from, to);
        return (int) Long.remainderUnsigned(
                Prng.hash(world.prng.seed(), Decision.NETWORK, link + 3L * cut.length, frameCounts[link]), bits);
    }

    /** "Port unreachable" is normally true. A host that is down sends none, and occasionally a false one arrives. */
    @Override
    public boolean reportsPortUnreachable(long from, long to, boolean isThere) {
        int link = link(from, to);
        if (!world.options.has(Feature.PORT_UNREACHABLE) || link < 0 || cut[link] || cut[link(to, from)]) {
            return false;
        }
        if (isThere) {
            return happens(
                    from, to, BackgroundFault.FALSE_PORT_UNREACHABLE, FALSE_REPORTS_PER_MILLION, frameCount(from, to));
        }
        SimMember ended = world.memberById(to);
        boolean isReported = Prng.hash(world.prng.seed(), Decision.NETWORK, ended.number, -ended.bootNumber()) % 3 != 0;
        if (isReported) {
            world.coverage.note(Sometimes.PORT_UNREACHABLE_REPORTED);
        }
        return isReported;
    }

    private long frameCount(long from, long to) {
        int link = link(from, to);
        return link < 0 ? 0 : frameCounts[link];
    }

    private boolean happens(long from, long to, BackgroundFault fault, int ofMillion, long number) {
        int link = link(from, to);
        if (ofMillion == 0 || isFair || link < 0) {
            return false;
        }
        long hash = Prng.hash(
                world.prng.seed(), Decision.NETWORK, link + (long) fault.name().hashCode() * cut.length, number);
        boolean happens = Long.remainderUnsigned(hash, NetworkFaultOptions.MILLION) < ofMillion;
        if (happens) {
            world.coverage.note(fault);
        }
        return happens;
    }

    @Override
    public boolean isConnected(long from, long to) {
        int link = link(from, to);
        return link >= 0 && !(cut[link] && options.cutsAreSeen);
    }

    @Override
    public boolean isBackPressured(long from, long to, StreamKind streamKind) {
        return streamKind == StreamKind.BULK
                && happens(
                        from,
                        to,
                        BackgroundFault.PEER_BACK_PRESSURE,
                        options.backPressured,
                        world.time.nanoTime() >> 20);
    }
}
