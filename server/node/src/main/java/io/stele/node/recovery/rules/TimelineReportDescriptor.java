package io.stele.node.recovery.rules;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.record.MemberRecord;
import io.stele.storage.wal.TimelineId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The bytes of a {@link TimelineReport}, in a query's reply and in files. Little endian. The report is followed by
 * the facts and the kept members; a file without kept members has neither. Readers ignore what follows the last part
 * that they know. Release 0.10.0 ends after the linked members.
 *
 * <pre>
 *  report   | CRC32C of the rest, 4 | count, 4 | is lost, 4 | own timeline | count superseded ones | lost to, if lost |
 *  timeline  | cluster ID, 8 | timeline ID, 8 | its status, 4 | feature level, 4 | count, 4 | itself | count members |
 *  facts    | has removed the sender, 4 | incarnation, 8 | unlisted members' IDs | linked members' IDs | space |
 *  space    | bytes that a copy of the state needs, 8 | free bytes, 8 |
 *  kept     | count, 4 | count times: member ID, 8 | timeline ID, 8 | status, 4 | term, 8 | index, 8 | replaces, 4 |
 *  IDs      | count, 4 | count member IDs, 8 each |
 *  member   | length, 4 | a MemberRecord |
 * </pre>
 */
public final class TimelineReportDescriptor {
    public static final int LENGTH_MAX = 16 * 1024 * 1024;

    private static final int MEMBERS_MAX = 1024;

    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private int limit = Integer.BYTES;

    private TimelineReportDescriptor() {}

    public static byte[] encode(TimelineReport report) {
        TimelineReportDescriptor writer = new TimelineReportDescriptor();
        SupersededTimelines timelines = report.timelines();
        writer.putInt(timelines.superseded().size());
        writer.putInt(timelines.lostTo() == null ? 0 : 1);
        writer.putTimeline(report.member());
        timelines.superseded().forEach(writer::putTimeline);
        if (timelines.lostTo() != null) {
            writer.putTimeline(timelines.lostTo());
        }
        if (report.facts() != null || !timelines.kept().isEmpty()) {
            writer.putFacts(Objects.requireNonNullElse(report.facts(), MemberFacts.NONE));
            writer.putInt(timelines.kept().size());
            timelines.kept().forEach(writer::putKept);
        }
        byte[] bytes = Arrays.copyOf(writer.out.byteArray(), writer.limit);
        ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN).putInt(checksum(bytes));
        return bytes;
    }

    /** Throws an {@link IllegalArgumentException} for anything but a report. */
    public static TimelineReport decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        try {
            if (in.getInt() != checksum(bytes)) {
                throw new IllegalArgumentException("the timeline report has a wrong checksum");
            }
            int count = count(in, SupersededTimelines.SUPERSEDED_MAX);
            boolean isLost = count(in, 1) == 1;
            MemberTimeline own = timeline(in);
            List<MemberTimeline> superseded = new ArrayList<>();
            while (superseded.size() < count) {
                superseded.add(timeline(in));
            }
            MemberTimeline lostTo = isLost ? timeline(in) : null;
            MemberFacts facts = in.hasRemaining() ? facts(in) : null;
            return new TimelineReport(own, new SupersededTimelines(superseded, lostTo, kept(in)), facts);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the timeline report is cut off", e);
        }
    }

    private void putTimeline(MemberTimeline timeline) {
        putLong(timeline.clusterId());
        putLong(timeline.timelineId().id());
        putInt(timeline.timelineId().status().code());
        putInt(timeline.featureLevel());
        putInt(timeline.members().size());
        putMember(new MemberRecord(timeline.memberId(), "", timeline.peerUrls(), List.of()));
        timeline.members().forEach(this::putMember);
    }

    private void putFacts(MemberFacts facts) {
        putInt(facts.hasRemovedSender() ? 1 : 0);
        putLong(facts.incarnation());
        putIds(facts.unlistedIds());
        putIds(facts.linkedIds());
        putLong(facts.space().copyBytes());
        putLong(facts.space().freeBytes());
    }

    private void putKept(KeptMember member) {
        putLong(member.memberId());
        putLong(member.timeline().id());
        putInt(member.timeline().status().code());
        putLong(member.log().term());
        putLong(member.log().index());
        putInt(member.replacesVoter() ? 1 : 0);
    }

    private void putIds(List<Long> ids) {
        putInt(ids.size());
        ids.forEach(this::putLong);
    }

    private void putMember(MemberRecord member) {
        int length = member.encode(out, limit + Integer.BYTES);
        putInt(length);
        limit += length;
    }

    private void putInt(int value) {
        out.putInt(limit, value, LITTLE_ENDIAN);
        limit += Integer.BYTES;
    }

    private void putLong(long value) {
        out.putLong(limit, value, LITTLE_ENDIAN);
        limit += Long.BYTES;
    }

    private static MemberTimeline timeline(ByteBuffer in) {
        long clusterId = in.getLong();
        TimelineId timelineId = timelineId(in);
        int featureLevel = in.getInt();
        int count = count(in, MEMBERS_MAX);
        MemberRecord self = member(in);
        List<MemberRecord> members = new ArrayList<>();
        while (members.size() < count) {
            members.add(member(in));
        }
        return new MemberTimeline(clusterId, timelineId, self.memberId(), self.peerUrls(), members, featureLevel);
    }

    private static MemberFacts facts(ByteBuffer in) {
        return new MemberFacts(
                count(in, 1) == 1,
                in.getLong(),
                ids(in),
                ids(in),
                in.hasRemaining() ? new DiskSpace(in.getLong(), in.getLong()) : null);
    }

    private static List<KeptMember> kept(ByteBuffer in) {
        int count = in.hasRemaining() ? count(in, MEMBERS_MAX) : 0;
        List<KeptMember> kept = new ArrayList<>();
        while (kept.size() < count) {
            kept.add(new KeptMember(
                    in.getLong(), timelineId(in), new LogEnd(in.getLong(), in.getLong()), count(in, 1) == 1));
        }
        return kept;
    }

    private static TimelineId timelineId(ByteBuffer in) {
        return new TimelineId(in.getLong(), TimelineId.Status.of(in.getInt()));
    }

    private static List<Long> ids(ByteBuffer in) {
        int count = count(in, MEMBERS_MAX);
        List<Long> ids = new ArrayList<>();
        while (ids.size() < count) {
            ids.add(in.getLong());
        }
        return ids;
    }

    private static MemberRecord member(ByteBuffer in) {
        byte[] bytes = new byte[count(in, in.remaining())];
        in.get(bytes);
        MemberRecord member = MemberRecord.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        if (member.peerUrls() == null) {
            throw new IllegalArgumentException("the timeline report has a member without peer URLs");
        }
        return member;
    }

    private static int count(ByteBuffer in, int max) {
        int count = in.getInt();
        if (count < 0 || count > max) {
            throw new IllegalArgumentException("the timeline report has a count of " + count + ", not 0 to " + max);
        }
        return count;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
