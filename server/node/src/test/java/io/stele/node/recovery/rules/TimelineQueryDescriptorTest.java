package io.stele.node.recovery.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.machine.record.MemberRecord;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.LineageRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.storage.wal.TimelineId;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** The URL at which a member connects to the unlisted sender of a query. */
final class TimelineQueryDescriptorTest {
    private static final TimelineId TIMELINE_ID = new TimelineId(7, TimelineId.Status.SETTLED);
    private static final MemberTimeline PLAIN = member(1, "http://m1:2380");
    private static final MemberTimeline SECURE = member(1, "http://m1:2381", "https://m1:2380");

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void shouldGiveTheListedUrlOfACopy() {
        MemberTimeline copy = member(2, "http://m2:2380").at(List.of("http://staging:2380"));

        assertEquals("http://m2:2380", TimelineQueryRule.linkUrl(PLAIN, sent(copy)));
    }

    @Test
    void shouldTakeOnlyAnHttpsUrlIfTheMemberHasOne() {
        assertNull(TimelineQueryRule.linkUrl(SECURE, sent(member(2, "http://m2:2380"))));
        assertEquals(
                "https://m2:2380",
                TimelineQueryRule.linkUrl(SECURE, sent(member(2, "http://m2:2381", "https://m2:2380"))));
    }

    @Test
    void shouldFindNoUrlBeyondTheBlock() {
        sent(member(2, "http://m2:2380"));
        MessageHeaderEncoder header = new MessageHeaderEncoder().wrap(buffer, 0);

        // Release 0.7.0 sends the first of these lengths.
        for (int extra = 0; extra < Short.BYTES + "http://m2:2380".length(); extra++) {
            header.blockLength(LineageRequestEncoder.BLOCK_LENGTH + extra);
            assertEquals(MemberTimeline.of(9, TIMELINE_ID, 2), TimelineQueryDescriptor.decode(buffer, 0));
        }
    }

    /** The frame must stay one whole message for a receiver that knows only the schema. */
    private MemberTimeline sent(MemberTimeline sender) {
        int limit = TimelineQueryDescriptor.encode(buffer, 0, 1, sender);
        assertEquals(limit, MessageSequence.measure(buffer, 0, limit));
        return TimelineQueryDescriptor.decode(buffer, 0);
    }

    private static MemberTimeline member(long memberId, String... peerUrls) {
        List<String> urls = List.of(peerUrls);
        return new MemberTimeline(
                9, TIMELINE_ID, memberId, urls, List.of(new MemberRecord(memberId, "", urls, List.of())), 5);
    }
}
