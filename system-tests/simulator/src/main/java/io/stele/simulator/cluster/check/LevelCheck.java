package io.stele.simulator.cluster.check;

import io.stele.consensus.log.Entry;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.PrincipalEntry;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.Node;
import io.stele.node.recovery.DirectoryVersions;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.FeatureLevelRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexPurgeRequestDecoder;
import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.EntryView;
import java.util.Arrays;
import org.agrona.collections.LongHashSet;

/**
 * The rules of feature levels.
 *
 * <ul>
 *   <li>The level rises only after every member, learners included, has reported support for it. Read replicas do not
 *       count, and stop if they are too old. A new cluster waits for no member that has yet to start.
 *   <li>A running member holds no state or log entry above its superblock's level, and supports that level.
 *   <li>A member stops as too old only if it is. A refused start changes no byte on disk, and a member that stops while
 *       running has stored nothing that its release cannot open.
 * </ul>
 */
public final class LevelCheck {
    private final Coverage coverage;

    /** The level of the old release, which every member supports. */
    private final int oldLevel;

    private final LongHashSet upgraded = new LongHashSet();
    private final LongHashSet replicas = new LongHashSet();
    private final EntryView view = new EntryView();

    /** The members as of the newest entry applied before the current duty cycle, until the level has risen. */
    private Membership membership;

    private int clusterLevel;
    private boolean hasRisen;
    private boolean isClusterNew = true;

    public LevelCheck(Coverage coverage, int oldLevel) {
        this.oldLevel = oldLevel;
        this.coverage = coverage;
    }

    /** Whether the cluster has had neither a key nor a level above the first. */
    public boolean isClusterNew() {
        return isClusterNew;
    }

    public void onOpened(TrackedMember member) {
        if (member.build().reportedLevel() > oldLevel) {
            upgraded.add(member.memberId());
        } else if (member.build().supportedLevel() == oldLevel && upgraded.contains(member.memberId())) {
            coverage.note(Sometimes.MEMBER_ROLLED_BACK);
        }
        check(member);
    }

    /** The member has applied entries; {@code isNewest} if no other member has applied more. */
    public void onApplied(TrackedMember member, boolean isNewest) {
        if (hasRisen || !isNewest) {
            return;
        }
        StateMachine machine = member.node().machine();
        hasRisen = machine.featureLevel() > oldLevel;
        if (hasRisen) {
            coverage.note(Sometimes.LEVEL_RAISED);
            if (clusterLevel > FeatureLevel.BASE) {
                coverage.note(Sometimes.LEVEL_RAISED_FROM_PREVIOUS);
            }
            for (MemberRecord each : machine.members().members()) {
                // A member that was added in this duty cycle may follow the level's entry in the log.
                if (!isClusterNew
                        && !each.isReplica()
                        && (membership == null || membership.contains(each.memberId()))
                        && !upgraded.contains(each.memberId())) {
                    throw violation("the level rose, but " + each.peerUrls() + " has never reported support for it");
                }
            }
        }
        membership = machine.members().membership();
        machine.members().members().stream()
                .filter(MemberRecord::isReplica)
                .forEach(replica -> replicas.add(replica.memberId()));
        clusterLevel = machine.featureLevel();
        isClusterNew = clusterLevel == FeatureLevel.BASE && machine.revision() == 1;
    }

    /** Call whenever the member's log or state has changed. */
    public void check(TrackedMember member) {
        Node node = member.node();
        int level = node.superblock().featureLevel();
        if (level > member.build().supportedLevel() || node.machine().featureLevel() > level) {
            throw violation(member + " runs build " + member.build() + " with its superblock at level " + level
                    + " and its state at level " + node.machine().featureLevel());
        }
        if (level > FeatureLevel.BASE) {
            return;
        }
        for (long logIndex = node.machine().appliedIndex() + 1; node.log().read(logIndex, view); logIndex++) {
            if (view.type() == PrincipalEntry.TYPE || (view.type() == Entry.COMMAND && isCommandOfLevelTwo())) {
                throw violation(member + " wrote entry " + logIndex + " before it raised its superblock");
            }
        }
    }

    private boolean isCommandOfLevelTwo() {
        int templateId = RequestFrame.templateId(view.buffer(), view.offset());
        return templateId == FeatureLevelRequestDecoder.TEMPLATE_ID
                || (templateId >= IndexCreateRequestDecoder.TEMPLATE_ID
                        && templateId <= IndexPurgeRequestDecoder.TEMPLATE_ID);
    }

    /** The member refused to start; {@code before} is a copy of its disk from before the attempt. */
    public void onRefusedStart(TrackedMember member, SimDisk before, UnsupportedVersionException e) {
        requireTooOld(member, e);
        if (!before.names().equals(member.disk.names())
                || !before.names().stream()
                        .allMatch(name -> Arrays.equals(before.bytes(name), member.disk.bytes(name)))) {
            throw violation(member + " changed a data directory that it refused");
        }
        coverage.note(Sometimes.OLD_RELEASE_REFUSED_DIRECTORY);
    }

    /** The running member met an entry, snapshot or peer of a higher level. */
    public void onStopped(TrackedMember member, boolean isDiskDamaged, UnsupportedVersionException e) {
        requireTooOld(member, e);
        check(member);
        try (FileStore files = member.disk.copy().mount()) {
            DirectoryVersions.check(files, member.build().supportedLevel());
        }
        boolean holdsLevelBack =
                membership != null && membership.contains(member.memberId()) && !replicas.contains(member.memberId());
        if (member.applied() > 0 && !isDiskDamaged && holdsLevelBack) {
            throw violation(member + " was still a working member when the level rose: " + e.getMessage());
        }
        coverage.note(Sometimes.OLD_RELEASE_COULD_NOT_JOIN);
    }

    private void requireTooOld(TrackedMember member, UnsupportedVersionException e) {
        if (upgraded.isEmpty() || e.supported() != member.build().supportedLevel() || e.found() <= e.supported()) {
            throw violation(member + " stopped without cause: " + e.getMessage());
        }
    }

    private static Violation violation(String message) {
        return new Violation("feature level", message);
    }
}
