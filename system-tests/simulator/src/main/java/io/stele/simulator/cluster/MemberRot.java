package io.stele.simulator.cluster;

import io.stele.simulator.Rot;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.simulator.check.DiskCheck;
import io.stele.simulator.cluster.check.TrackedMember;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Corruption of one member's disk, from its injection until its repair. Meanwhile the member may refuse to start, stop
 * with a corruption error, or lose entries that its vote floor covers. It may not return wrong data, or lose
 * acknowledged entries without noticing.
 */
final class MemberRot {
    private final ClusterRun run;
    private final TrackedMember member;
    private String damage;

    /** Whether the member has started since the corruption. */
    private boolean wasOpened;

    /** Whether the whole disk was replaced. The next fields hold the acknowledged index and the term at that time. */
    private boolean isReplaced;

    private long lostAcknowledgedTo;
    private long lostTerm;
    private boolean isOnUndetectedImage;

    MemberRot(ClusterRun run, TrackedMember member) {
        this.run = run;
        this.member = member;
    }

    /** Whether the disk may lack data that it once held. */
    boolean isDamaged() {
        return damage != null;
    }

    /** Corrupts the disk of a stopped member. */
    void damage(SplittableRandom random, boolean mayDamageLog) {
        SimDisk disk = member.disk;
        damage = damage(disk, random, mayDamageLog);
        wasOpened = false;
        isReplaced = false;
        run.log(member + ": rot, " + damage);
        if (damage.contains("wal.headers")) {
            run.coverage.note(Sometimes.ROT_IN_WAL_HEADERS);
        }
        if (damage.contains(".log unreadable")) {
            run.coverage.note(Sometimes.UNREADABLE_WAL_SECTOR);
        }
        run.ports.afterRot(disk);
        if (isClean()) {
            run.coverage.note(Sometimes.ROT_WITHOUT_EFFECT_IN_CLUSTER);
        } else {
            run.coverage.note(Sometimes.ROT_IN_CLUSTER);
        }
    }

    /** Empties the disk of a stopped member. */
    void loseAll() {
        replace(new SimDisk(), "all files are lost");
    }

    /** Returns the disk of a stopped member to an image that it must detect. */
    void restore(SimDisk image) {
        replace(image, "the disk returns to an old image");
        isOnUndetectedImage = true;
    }

    /** Gives a stopped member another disk. */
    void replace(SimDisk image, String what) {
        lostTerm = remembered(member, Superblock::term);
        lostAcknowledgedTo = member.log.acknowledgedTo();
        member.host.restore(image);
        damage = what;
        isReplaced = true;
        wasOpened = false;
        run.log(member + ": " + damage);
    }

    boolean isOnUndetectedImage() {
        return isOnUndetectedImage;
    }

    /** An image is taken without a vote floor, so a floor shows that the running member has detected it. */
    void noteDetection() {
        if (isOnUndetectedImage && member.node().superblock().voteFloorTerm() != 0) {
            run.log(member + ": has detected the old image");
            isOnUndetectedImage = false;
        }
    }

    void requireDetection(String action) {
        if (isOnUndetectedImage) {
            throw new Violation(
                    "rollback", member + " " + action + ", and has not noticed that it runs on an old image");
        }
    }

    /** A peer's incarnation in this member's superblock; 0 for none. */
    long incarnationOf(long peerId) {
        return remembered(member, superblock -> superblock.peerIncarnation(peerId));
    }

    /** The boot ID of that incarnation. */
    long bootIdOf(long peerId) {
        return remembered(member, superblock -> superblock.peerBootId(peerId));
    }

    /** Reads a value from the durable superblock; 0 if there is none. */
    private static long remembered(TrackedMember member, Function<Superblock, Long> what) {
        return member.disk.names().contains(Superblock.NAME) ? member.host.readDurable(what) : 0;
    }

    /** Corrupts any one file, and possibly further places in the WAL and the pages. */
    private String damage(SimDisk disk, SplittableRandom random, boolean mayDamageLog) {
        List<String> names = new ArrayList<>(disk.names());
        names.removeIf(name -> !mayDamageLog && name.startsWith("wal"));
        Rot.Damage first = names.isEmpty() ? Rot.NONE : Rot.damage(disk, names, random, run.coverage);
        StringBuilder text = new StringBuilder(first.text());
        // No member can detect the loss of both the WAL's end and its copy in this file.
        boolean isCopyDamaged = first.file().equals("wal.headers");
        names.removeIf(name -> (isCopyDamaged || !name.startsWith("wal-")) && !name.startsWith("pages"));
        for (int i = names.isEmpty() ? 0 : random.nextInt(4); i > 0; i--) {
            text.append(", ").append(Rot.damage(disk, names, random, run.coverage));
        }
        return text.toString();
    }

    /** Checks, while the member is stopped, whether the damage has been repaired. */
    void checkRepair() {
        if (isDamaged() && wasOpened && !isOnUndetectedImage && isClean()) {
            run.log(member + ": the corruption is repaired");
            run.coverage.note(isReplaced ? Sometimes.LOST_DISK_REPAIRED : Sometimes.ROT_REPAIRED);
            damage = null;
            member.log.onRepaired();
        }
    }

    private boolean isClean() {
        try {
            DiskCheck.beforeStart(member.disk);
        } catch (Violation found) {
            return false;
        }
        SimDisk copy = member.disk.copy();
        try (FileStore files = copy.mount()) {
            if (!files.exists(Superblock.NAME)) {
                return !isReplaced;
            }
            try (Superblock superblock = Superblock.open(files)) {
                return superblock.voteFloorTerm() == 0
                        && !superblock.isStateLost()
                        && (!isReplaced || hasRecoveredLostEntries(superblock))
                        && Superblock.validCopies(files) == Superblock.copyCount();
            }
        } catch (StorageException e) {
            return false;
        }
    }

    /** A member with a new disk has no vote floor until its peers have told it of the rollback. */
    private boolean hasRecoveredLostEntries(Superblock superblock) {
        boolean mayVote = superblock.incarnation() >= Superblock.FIRST_VOTING_INCARNATION;
        return mayVote && superblock.term() >= lostTerm && member.log.durableTo() >= lostAcknowledgedTo;
    }

    /** After recovery, a vote floor must cover any acknowledged entry that is missing. */
    void onOpened() {
        if (isDamaged() && isReplaced && wasOpened) {
            run.coverage.note(Sometimes.RESTARTED_BEFORE_LOST_DISK_WAS_REPAIRED);
        }
        wasOpened = true;
        long kept = member.log.keptOf(member.node().log());
        if (isDamaged() && !isReplaced && kept < member.log.acknowledgedTo() && !hasVoteFloor()) {
            throw new Violation(
                    "rot",
                    member + " has acknowledged entry " + member.log.acknowledgedTo() + ", has lost the entries after "
                            + kept + " to rot (" + damage + "), and has not noticed");
        }
        if (isOnUndetectedImage && kept < member.log.acknowledgedTo()) {
            run.coverage.note(Sometimes.IMAGE_LACKED_ACKNOWLEDGED_ENTRIES);
        }
        if (isDamaged() && kept < member.log.durableTo()) {
            run.coverage.note(Sometimes.ROT_COST_ENTRIES);
        }
        if (isDamaged()) {
            member.log.onLost(member.node().log());
        }
    }

    private boolean hasVoteFloor() {
        return remembered(member, Superblock::voteFloorTerm) != 0;
    }

    /** Whether the corruption justifies stopping with this error. */
    boolean explains(StorageException e) {
        return isDamaged() && e.kind() == StorageException.Kind.CORRUPT;
    }

    @Override
    public String toString() {
        return damage;
    }
}
