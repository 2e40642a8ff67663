package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

final class ErrorTextsTest {
    @Test
    void shouldKnowOnlyTheErrorsOfEtcdByTheirTexts() {
        assertEquals(ApiError.TOO_MANY_REQUESTS, ErrorTexts.etcdError("etcdserver: too many requests"));
        assertNull(ErrorTexts.etcdError("too many requests in flight"));
        assertNull(ErrorTexts.etcdError(ApiError.INDEX_DROPPED.text()));
        assertNull(ErrorTexts.etcdError(null));
    }
}
