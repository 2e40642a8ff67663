package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.simulator.Decision;
import io.stele.simulator.Sometimes;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Takes images of one member's disk, and knows which of them Stele promises to detect: the member has since served for
 * over a minute, or after a later start, and its peers remember that. This class ignores the incarnation in the image,
 * so that it does not repeat a mistake in the node's rule for incarnations.
 */
final class OldImages {
    /** Over a minute, also on the slowest clock. */
    static final long SERVICE_NS = 65 * SECOND_NS;

    private static final long POLL_NS = 100 * MS_NS;
    private static final int POLLS_PER_IMAGE = 4;
    private static final int IMAGES_MAX = 4;

    /** {@code laterIncarnation}: what the peers had recorded when the image became old, for that reason. */
    record Image(SimDisk disk, long laterIncarnation, Sometimes reason) {}

    private final ClusterWorld world;
    private final SimMember member;
    private final SplittableRandom random;
    private final List<Image> old = new ArrayList<>();

    /** An image that the promise does not cover yet, or null. */
    private SimDisk recent;

    private int recentBootNumber;
    private long servedNs;

    OldImages(ClusterWorld world, SimMember member) {
        this.world = world;
        this.member = member;
        random = world.prng.stream(Decision.IMAGE, member.number, 0);
        if (world.options.injects(ClusterFault.OLD_IMAGE)) {
            // An image that grows old before the first fault should have data.
            world.scheduler.once(
                    world.time.nanoTime() + Math.min(world.options.agingNs(), 2 * SECOND_NS), this::schedule);
        }
    }

    /** The member may contact any peer first, so every peer must still have the later incarnation. */
    Optional<Image> anyDetectable() {
        return old.isEmpty()
                ? Optional.empty()
                : Optional.of(old.get(random.nextInt(old.size())))
                        .filter(image -> isRemembered(image.laterIncarnation));
    }

    private void schedule() {
        world.scheduler.once(world.time.nanoTime() + POLL_NS, () -> {
            if (!world.run.isFaultPhaseOver) {
                poll();
                schedule();
            }
        });
    }

    private void poll() {
        if (member.rot.isDamaged()) {
            return;
        }
        if (recent == null && random.nextInt(POLLS_PER_IMAGE) == 0 && hasOtherVoter()) {
            world.log(member + ": an image is taken");
            recent = member.host.image();
            recentBootNumber = member.bootNumber();
            servedNs = 0;
        } else if (recent != null
                && member.isUp()
                && !member.isPaused()
                && member.node().raft().leaderId() != 0) {
            servedNs += POLL_NS;
            if (member.bootNumber() > recentBootNumber) {
                keepIfRemembered(Sometimes.IMAGE_FROM_BEFORE_A_START);
            } else if (servedNs > SERVICE_NS) {
                keepIfRemembered(Sometimes.IMAGE_OVER_A_MINUTE_OLD);
            }
        }
    }

    /** An image of a sole voter would serve until it is reached, which no check of the clients' results allows. */
    private boolean hasOtherVoter() {
        return world.options.memberCount > 1
                || (member.isUp() && member.node().raft().membership().voterCount() > 1);
    }

    private void keepIfRemembered(Sometimes reason) {
        long incarnation = member.host.readDurable(Superblock::incarnation);
        if (member.node().status().ready()
                && !member.node().superblock().hasNotes()
                && isRemembered(incarnation)
                && isStartAcknowledged()) {
            if (old.size() == IMAGES_MAX) {
                old.remove(random.nextInt(IMAGES_MAX));
            }
            world.log(member + ": its image is old, after " + servedNs / MS_NS + " ms of service");
            old.add(new Image(recent, incarnation, reason));
            recent = null;
        }
    }

    private boolean isStartAcknowledged() {
        return world.members.stream()
                .allMatch(peer ->
                        peer == member || peer.isGone || peer.rot.bootIdOf(member.memberId()) == member.bootId());
    }

    private boolean isRemembered(long incarnation) {
        return world.members.stream()
                .allMatch(peer ->
                        peer == member || peer.isGone || peer.rot.incarnationOf(member.memberId()) >= incarnation);
    }
}
