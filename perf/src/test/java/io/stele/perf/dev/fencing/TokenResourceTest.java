package io.stele.perf.dev.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class TokenResourceTest {
    @Test
    void shouldRefuseASmallerTokenThanItHasSeen() {
        TokenResource fenced = new TokenResource(true);
        assertEquals(true, fenced.write(5, "a"));
        assertEquals(true, fenced.write(7, "b"));
        assertEquals(false, fenced.write(5, "c"));
        assertEquals(true, fenced.write(7, "d"));
        assertEquals("d", fenced.content());
    }
}
