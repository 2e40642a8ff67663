package io.stele.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.transport.codec.GoodbyeReason;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.WatchCancelCause;
import io.stele.transport.codec.WatchCanceledReplyDecoder;
import io.stele.transport.codec.WatchCanceledReplyEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

final class ErrorTextsTest {
    private static final String OLD_INDEX_DROPPED = "stele: the index was dropped: pods";

    @Test
    void shouldKnowOnlyTheErrorsOfEtcdByTheirTexts() {
        assertEquals(ApiError.TOO_MANY_REQUESTS, ErrorTexts.etcdError("etcdserver: too many requests"));
        assertNull(ErrorTexts.etcdError("too many requests in flight"));
        assertNull(ErrorTexts.etcdError(ApiError.INDEX_DROPPED.text()));
        assertNull(ErrorTexts.etcdError(null));
    }

    @Test
    void shouldPreferACodeToAnyText() {
        WatchCancelCause dropped = WatchCancelCause.INDEX_DROPPED;
        assertEquals(dropped, ErrorTexts.watchCancelCause(dropped, "any words"));
        assertEquals(WatchCancelCause.OTHER, ErrorTexts.watchCancelCause(WatchCancelCause.OTHER, OLD_INDEX_DROPPED));
        assertEquals(GoodbyeReason.TLS_REQUIRED, ErrorTexts.goodbyeReason(GoodbyeReason.TLS_REQUIRED, "any words"));
    }

    @Test
    void shouldRecognizeTheGoodbyeOfAnOldTlsPort() {
        GoodbyeReason sent = GoodbyeReason.BAD_PREFACE;
        assertEquals(
                GoodbyeReason.TLS_REQUIRED,
                ErrorTexts.goodbyeReason(sent, "this port requires TLS: use an https:// endpoint"));
        assertEquals(sent, ErrorTexts.goodbyeReason(sent, "the client's protocol is not served on this port"));
    }

    @Test
    void shouldRecognizeADroppedIndexInAReplyOfVersionFour() {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        int blockLength = WatchCanceledReplyEncoder.causeEncodingOffset();
        new MessageHeaderEncoder()
                .wrap(frame, 0)
                .blockLength(blockLength)
                .templateId(WatchCanceledReplyEncoder.TEMPLATE_ID)
                .schemaId(WatchCanceledReplyEncoder.SCHEMA_ID)
                .version(4);
        frame.putStringUtf8(MessageHeaderEncoder.ENCODED_LENGTH + blockLength, OLD_INDEX_DROPPED);

        WatchCanceledReplyDecoder reply =
                new WatchCanceledReplyDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());

        assertEquals(WatchCancelCause.INDEX_DROPPED, ErrorTexts.watchCancelCause(reply.cause(), reply.reason()));
    }
}
