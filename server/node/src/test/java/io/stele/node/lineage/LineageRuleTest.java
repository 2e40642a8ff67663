package io.stele.node.lineage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.record.MemberRecord;
import io.stele.node.survivor.DiskSpace;
import io.stele.node.survivor.LogEnd;
import io.stele.storage.wal.ClusterOrigin;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** A member's ID ends in the number of its host, so 2 and 12 are members that have had the same address. */
final class LineageRuleTest {
    private static final ClusterOrigin OLD = origin(1);
    private static final MemberTimeline M1 = member(7, OLD, 1, 1, 2, 3);
    private static final MemberTimeline M2 = member(7, OLD, 2, 1, 2, 3);
    private static final LineageReport RECOVERED =
            new LineageReport(member(7, origin(2), 1, 1), Lineage.NONE.after(M1));
    private static final LogEnd COMPARED = new LogEnd(3, 50);
    private static final Lineage KEEPS_M2 =
            Lineage.NONE.after(M1, false, List.of(new KeptMember(2, OLD, COMPARED, true)));

    @Test
    void shouldStopAMemberThatTheSurvivorNeverHeardOf() {
        assertEquals(M1, LineageRule.lostTo(member(7, OLD, 4, 1, 2, 3, 4), 1, RECOVERED));
    }

    @Test
    void shouldNotBelieveACopyWithUnchangedFlagsAtAnotherMembersAddress() {
        assertNull(LineageRule.lostTo(M2, 3, RECOVERED));
    }

    @Test
    void shouldNotStopAClusterThatHasReplacedTheRecoveredMember() {
        assertNull(LineageRule.lostTo(member(7, OLD, 2, 11, 2, 3), 11, RECOVERED));
    }

    @Test
    void shouldNotStopALaterBootstrapWithTheSameIds() {
        assertNull(LineageRule.lostTo(member(7, origin(3), 2, 1, 2, 3), 1, RECOVERED));
    }

    @Test
    void shouldRecordNeitherACopyNorASoleMember() {
        assertEquals(Lineage.NONE, Lineage.NONE.after(M1.at(urls(9))));
        assertEquals(Lineage.NONE, Lineage.NONE.after(member(7, OLD, 1, 1)));
    }

    @Test
    void shouldTellTwoLegacyTimelinesApartByTheirMembers() {
        MemberTimeline former = member(7, ClusterOrigin.LEGACY, 1, 1, 2, 3);
        ClusterOrigin mixed = origin(2).with(ClusterOrigin.Status.LEGACY);
        LineageReport first = new LineageReport(member(7, mixed, 1, 1, 12), Lineage.NONE.after(former));
        LineageReport joined = new LineageReport(member(7, ClusterOrigin.LEGACY, 12, 1, 12), first.lineage());
        assertEquals(former, LineageRule.lostTo(member(7, ClusterOrigin.LEGACY, 3, 1, 2, 3), 2, joined));
        assertNull(LineageRule.lostTo(joined.member(), 1, first));
        assertNull(LineageRule.lostTo(first.member(), 12, joined));
    }

    /** Any disk that ever existed may be recovered or restored, in place or as a copy, and may answer any query. */
    @Test
    void shouldStopExactlyThePeersOfAMemberThatWasReplacedInPlace() {
        int stoppedCount = 0;
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Disk> disks = new ArrayList<>();
            ClusterOrigin first = random.nextBoolean() ? OLD : ClusterOrigin.LEGACY;
            for (long id = 1; id <= 3; id++) {
                disks.add(new Disk(0, new LineageReport(member(7, first, id, 1, 2, 3), Lineage.NONE), List.of()));
            }
            for (int timeline = 1; timeline <= 5; timeline++) {
                beginCluster(timeline, disks, random);
            }
            for (Disk own : disks) {
                for (Disk other : disks) {
                    stoppedCount += check(own, other, seed) ? 1 : 0;
                }
            }
        }
        assertTrue(stoppedCount > 0);
    }

    @Test
    void shouldTakeOnlyARemovalInItsOwnTimelineForAProof() {
        MemberTimeline peer = member(7, OLD, 1, 1, 3);
        assertTrue(LineageRule.provesRemoval(M2, 1, answer(peer, true), 5));
        assertTrue(LineageRule.provesRemoval(M2, 1, answer(member(7, OLD, 11, 11, 3), true), 0), "a successor");

        assertFalse(LineageRule.provesRemoval(M2, 1, answer(peer, false), 5), "a list that lacks it");
        assertFalse(LineageRule.provesRemoval(M2, 1, new LineageReport(peer, Lineage.NONE), 5), "an older release");
        assertFalse(LineageRule.provesRemoval(M2, 1, answer(peer, true), 6), "an old disk");
        assertFalse(LineageRule.provesRemoval(M2, 1, answer(peer.at(urls(9)), true), 5), "a copy");
        assertFalse(LineageRule.provesRemoval(M2, 1, answer(member(7, origin(2), 1, 1), true), 5), "another origin");
        assertFalse(LineageRule.provesRemoval(M2, 1, answer(member(8, OLD, 1, 1), true), 5), "another cluster");
    }

    @Test
    void shouldFollowOnlyWithTheLogThatWasCompared() {
        LineageReport answer = new LineageReport(member(7, origin(2), 1, 1, 2), KEEPS_M2);

        assertTrue(LineageRule.isKept(M2, COMPARED, 1, answer));
        assertFalse(LineageRule.isKept(M2, new LogEnd(3, 51), 1, answer), "a longer log");
        assertFalse(LineageRule.isKept(M2, new LogEnd(3, 49), 1, answer), "another disk");
        assertFalse(LineageRule.isKept(M2.at(urls(9)), COMPARED, 1, answer), "a copy");
        assertFalse(LineageRule.isKept(member(7, OLD, 3, 1, 2, 3), COMPARED, 1, answer), "another member");
        assertFalse(LineageRule.isKept(M2, COMPARED, 1, new LineageReport(RECOVERED.member(), KEEPS_M2)), "removed");
        assertFalse(
                LineageRule.isKept(M2, COMPARED, 1, new LineageReport(answer.member(), KEEPS_M2.withLostTo(M2))),
                "the new timeline has ended too");
    }

    @Test
    void shouldDecodeTheFactsAndTheKeptMembers() {
        LineageReport reply = new LineageReport(M1, KEEPS_M2, answer(M1, true).facts());
        assertEquals(reply, LineageDescriptor.decode(LineageDescriptor.encode(reply)));
        assertEquals(
                KEEPS_M2,
                LineageDescriptor.decode(LineageDescriptor.encode(new LineageReport(M1, KEEPS_M2)))
                        .lineage());
    }

    @Test
    void shouldDecodeAReplyOfTheLastRelease() {
        byte[] bytes = LineageDescriptor.encode(answer(M1, true));

        LineageReport reply = LineageDescriptor.decode(prefix(bytes, bytes.length - 2 * Long.BYTES - Integer.BYTES));

        assertEquals(new MemberFacts(true, 5, List.of(4L, -1L), List.of(2L), null), reply.facts());
    }

    private static byte[] prefix(byte[] bytes, int length) {
        byte[] part = Arrays.copyOf(bytes, length);
        CRC32C crc = new CRC32C();
        crc.update(part, Integer.BYTES, length - Integer.BYTES);
        ByteBuffer.wrap(part).order(ByteOrder.LITTLE_ENDIAN).putInt((int) crc.getValue());
        return part;
    }

    private static LineageReport answer(MemberTimeline member, boolean hasRemovedSender) {
        return new LineageReport(
                member,
                Lineage.NONE,
                new MemberFacts(hasRemovedSender, 5, List.of(4L, -1L), List.of(2L), new DiskSpace(6, 7)));
    }

    @Test
    void shouldDecodeWhatItEncodesAndNoPartOfIt() {
        LineageReport report = new LineageReport(M2, RECOVERED.lineage().withLostTo(M1));
        byte[] bytes = LineageDescriptor.encode(report);
        assertEquals(report, LineageDescriptor.decode(bytes));
        for (int length = Integer.BYTES; length < bytes.length; length++) {
            byte[] part = prefix(bytes, length);
            assertThrows(IllegalArgumentException.class, () -> LineageDescriptor.decode(part));
        }
    }

    private record Disk(int timeline, LineageReport report, List<Disk> replaced) {}

    private static void beginCluster(int timeline, List<Disk> disks, SplittableRandom random) {
        Disk source = disks.get(random.nextInt(disks.size()));
        MemberTimeline former = source.report().member();
        boolean isCopy = random.nextInt(3) == 0;
        boolean restores = random.nextBoolean();
        long host = isCopy ? former.memberId() % 10 % 3 + 1 : former.memberId() % 10;
        MemberTimeline known = restores && random.nextBoolean()
                ? new MemberTimeline(0, ClusterOrigin.UNDRAWN, former.memberId(), List.of(), former.members(), 0)
                : former;
        Lineage lineage = source.report().lineage().after(known.at(urls(host)));
        List<Disk> replaced = new ArrayList<>(source.replaced());
        if (!isCopy) {
            replaced.add(source);
        }
        long[] ids = LongStream.rangeClosed(1, 3)
                .map(each -> each == host && !restores && !isCopy ? former.memberId() : 10L * timeline + each)
                .toArray();
        for (long id : ids) {
            MemberTimeline member =
                    member(restores ? 7L + timeline : former.clusterId(), origin(1L + timeline), id, ids);
            disks.add(new Disk(timeline, new LineageReport(member, lineage), replaced));
        }
    }

    private static boolean check(Disk own, Disk other, int seed) {
        MemberTimeline self = own.report().member();
        boolean isGivenUp =
                other.replaced().stream().anyMatch(disk -> disk.timeline() == own.timeline() && !disk.equals(own));
        for (MemberRecord queried : self.members()) {
            boolean isThere = queried.peerUrls().equals(other.report().member().peerUrls());
            assertEquals(
                    isGivenUp && isThere,
                    LineageRule.lostTo(self, queried.memberId(), other.report()) != null,
                    "seed " + seed);
        }
        return isGivenUp;
    }

    private static ClusterOrigin origin(long id) {
        return new ClusterOrigin(id, ClusterOrigin.Status.SETTLED);
    }

    private static List<String> urls(long memberId) {
        return List.of("http://m" + memberId % 10 + ":2380");
    }

    private static MemberTimeline member(long clusterId, ClusterOrigin origin, long id, long... listed) {
        List<MemberRecord> members = LongStream.of(listed)
                .mapToObj(each -> new MemberRecord(each, "", urls(each), List.of()))
                .toList();
        return new MemberTimeline(clusterId, origin, id, urls(id), members, 0);
    }
}
