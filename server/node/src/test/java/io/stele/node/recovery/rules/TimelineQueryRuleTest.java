package io.stele.node.recovery.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.record.MemberRecord;
import io.stele.storage.wal.TimelineId;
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
final class TimelineQueryRuleTest {
    private static final TimelineId OLD = timelineId(1);
    private static final MemberTimeline M1 = member(7, OLD, 1, 1, 2, 3);
    private static final MemberTimeline M2 = member(7, OLD, 2, 1, 2, 3);
    private static final TimelineReport RECOVERED =
            new TimelineReport(member(7, timelineId(2), 1, 1), SupersededTimelines.NONE.after(M1));
    private static final LogEnd COMPARED = new LogEnd(3, 50);
    private static final SupersededTimelines KEEPS_M2 =
            SupersededTimelines.NONE.after(M1, false, List.of(new KeptMember(2, OLD, COMPARED, true)));

    @Test
    void shouldStopAMemberThatTheSurvivorNeverHeardOf() {
        assertEquals(M1, TimelineQueryRule.lostTo(member(7, OLD, 4, 1, 2, 3, 4), 1, RECOVERED));
    }

    @Test
    void shouldNotBelieveACopyWithUnchangedFlagsAtAnotherMembersAddress() {
        assertNull(TimelineQueryRule.lostTo(M2, 3, RECOVERED));
    }

    @Test
    void shouldNotStopAClusterThatHasReplacedTheRecoveredMember() {
        assertNull(TimelineQueryRule.lostTo(member(7, OLD, 2, 11, 2, 3), 11, RECOVERED));
    }

    @Test
    void shouldNotStopALaterBootstrapWithTheSameIds() {
        assertNull(TimelineQueryRule.lostTo(member(7, timelineId(3), 2, 1, 2, 3), 1, RECOVERED));
    }

    @Test
    void shouldRecordNeitherACopyNorASoleMember() {
        assertEquals(SupersededTimelines.NONE, SupersededTimelines.NONE.after(M1.at(urls(9))));
        assertEquals(SupersededTimelines.NONE, SupersededTimelines.NONE.after(member(7, OLD, 1, 1)));
    }

    @Test
    void shouldTellTwoLegacyTimelinesApartByTheirMembers() {
        MemberTimeline former = member(7, TimelineId.LEGACY, 1, 1, 2, 3);
        TimelineId mixed = timelineId(2).with(TimelineId.Status.LEGACY);
        TimelineReport first = new TimelineReport(member(7, mixed, 1, 1, 12), SupersededTimelines.NONE.after(former));
        TimelineReport joined = new TimelineReport(member(7, TimelineId.LEGACY, 12, 1, 12), first.timelines());
        assertEquals(former, TimelineQueryRule.lostTo(member(7, TimelineId.LEGACY, 3, 1, 2, 3), 2, joined));
        assertNull(TimelineQueryRule.lostTo(joined.member(), 1, first));
        assertNull(TimelineQueryRule.lostTo(first.member(), 12, joined));
    }

    /** Any disk that ever existed may be recovered or restored, in place or as a copy, and may answer any query. */
    @Test
    void shouldStopExactlyThePeersOfAMemberThatWasReplacedInPlace() {
        int stoppedCount = 0;
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Disk> disks = new ArrayList<>();
            TimelineId first = random.nextBoolean() ? OLD : TimelineId.LEGACY;
            for (long id = 1; id <= 3; id++) {
                disks.add(new Disk(
                        0, new TimelineReport(member(7, first, id, 1, 2, 3), SupersededTimelines.NONE), List.of()));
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
        assertTrue(TimelineQueryRule.provesRemoval(M2, 1, answer(peer, true), 5));
        assertTrue(TimelineQueryRule.provesRemoval(M2, 1, answer(member(7, OLD, 11, 11, 3), true), 0), "a successor");

        assertFalse(TimelineQueryRule.provesRemoval(M2, 1, answer(peer, false), 5), "a list that lacks it");
        assertFalse(
                TimelineQueryRule.provesRemoval(M2, 1, new TimelineReport(peer, SupersededTimelines.NONE), 5),
                "an older release");
        assertFalse(TimelineQueryRule.provesRemoval(M2, 1, answer(peer, true), 6), "an old disk");
        assertFalse(TimelineQueryRule.provesRemoval(M2, 1, answer(peer.at(urls(9)), true), 5), "a copy");
        assertFalse(
                TimelineQueryRule.provesRemoval(M2, 1, answer(member(7, timelineId(2), 1, 1), true), 5),
                "another timeline ID");
        assertFalse(TimelineQueryRule.provesRemoval(M2, 1, answer(member(8, OLD, 1, 1), true), 5), "another cluster");
    }

    @Test
    void shouldFollowOnlyWithTheLogThatWasCompared() {
        TimelineReport answer = new TimelineReport(member(7, timelineId(2), 1, 1, 2), KEEPS_M2);

        assertTrue(TimelineQueryRule.isKept(M2, COMPARED, 1, answer));
        assertFalse(TimelineQueryRule.isKept(M2, new LogEnd(3, 51), 1, answer), "a longer log");
        assertFalse(TimelineQueryRule.isKept(M2, new LogEnd(3, 49), 1, answer), "another disk");
        assertFalse(TimelineQueryRule.isKept(M2.at(urls(9)), COMPARED, 1, answer), "a copy");
        assertFalse(TimelineQueryRule.isKept(member(7, OLD, 3, 1, 2, 3), COMPARED, 1, answer), "another member");
        assertFalse(
                TimelineQueryRule.isKept(M2, COMPARED, 1, new TimelineReport(RECOVERED.member(), KEEPS_M2)), "removed");
        assertFalse(
                TimelineQueryRule.isKept(M2, COMPARED, 1, new TimelineReport(answer.member(), KEEPS_M2.withLostTo(M2))),
                "the new timeline has ended too");
    }

    @Test
    void shouldDecodeTheFactsAndTheKeptMembers() {
        TimelineReport reply = new TimelineReport(M1, KEEPS_M2, answer(M1, true).facts());
        assertEquals(reply, TimelineReportDescriptor.decode(TimelineReportDescriptor.encode(reply)));
        assertEquals(
                KEEPS_M2,
                TimelineReportDescriptor.decode(TimelineReportDescriptor.encode(new TimelineReport(M1, KEEPS_M2)))
                        .timelines());
    }

    @Test
    void shouldDecodeAReplyOfTheLastRelease() {
        byte[] bytes = TimelineReportDescriptor.encode(answer(M1, true));

        TimelineReport reply =
                TimelineReportDescriptor.decode(prefix(bytes, bytes.length - 2 * Long.BYTES - Integer.BYTES));

        assertEquals(new MemberFacts(true, 5, List.of(4L, -1L), List.of(2L), null), reply.facts());
    }

    private static byte[] prefix(byte[] bytes, int length) {
        byte[] part = Arrays.copyOf(bytes, length);
        CRC32C crc = new CRC32C();
        crc.update(part, Integer.BYTES, length - Integer.BYTES);
        ByteBuffer.wrap(part).order(ByteOrder.LITTLE_ENDIAN).putInt((int) crc.getValue());
        return part;
    }

    private static TimelineReport answer(MemberTimeline member, boolean hasRemovedSender) {
        return new TimelineReport(
                member,
                SupersededTimelines.NONE,
                new MemberFacts(hasRemovedSender, 5, List.of(4L, -1L), List.of(2L), new DiskSpace(6, 7)));
    }

    @Test
    void shouldDecodeWhatItEncodesAndNoPartOfIt() {
        TimelineReport report = new TimelineReport(M2, RECOVERED.timelines().withLostTo(M1));
        byte[] bytes = TimelineReportDescriptor.encode(report);
        assertEquals(report, TimelineReportDescriptor.decode(bytes));
        for (int length = Integer.BYTES; length < bytes.length; length++) {
            byte[] part = prefix(bytes, length);
            assertThrows(IllegalArgumentException.class, () -> TimelineReportDescriptor.decode(part));
        }
    }

    private record Disk(int timeline, TimelineReport report, List<Disk> replaced) {}

    private static void beginCluster(int timeline, List<Disk> disks, SplittableRandom random) {
        Disk source = disks.get(random.nextInt(disks.size()));
        MemberTimeline former = source.report().member();
        boolean isCopy = random.nextInt(3) == 0;
        boolean restores = random.nextBoolean();
        long host = isCopy ? former.memberId() % 10 % 3 + 1 : former.memberId() % 10;
        MemberTimeline known = restores && random.nextBoolean()
                ? new MemberTimeline(0, TimelineId.UNDRAWN, former.memberId(), List.of(), former.members(), 0)
                : former;
        SupersededTimelines timelines = source.report().timelines().after(known.at(urls(host)));
        List<Disk> replaced = new ArrayList<>(source.replaced());
        if (!isCopy) {
            replaced.add(source);
        }
        long[] ids = LongStream.rangeClosed(1, 3)
                .map(each -> each == host && !restores && !isCopy ? former.memberId() : 10L * timeline + each)
                .toArray();
        for (long id : ids) {
            MemberTimeline member =
                    member(restores ? 7L + timeline : former.clusterId(), timelineId(1L + timeline), id, ids);
            disks.add(new Disk(timeline, new TimelineReport(member, timelines), replaced));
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
                    TimelineQueryRule.lostTo(self, queried.memberId(), other.report()) != null,
                    "seed " + seed);
        }
        return isGivenUp;
    }

    private static TimelineId timelineId(long id) {
        return new TimelineId(id, TimelineId.Status.SETTLED);
    }

    private static List<String> urls(long memberId) {
        return List.of("http://m" + memberId % 10 + ":2380");
    }

    private static MemberTimeline member(long clusterId, TimelineId timelineId, long id, long... listed) {
        List<MemberRecord> members = LongStream.of(listed)
                .mapToObj(each -> new MemberRecord(each, "", urls(each), List.of()))
                .toList();
        return new MemberTimeline(clusterId, timelineId, id, urls(id), members, 0);
    }
}
