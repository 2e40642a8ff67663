package io.stele.gateway.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.handler.codec.http.HttpMethod;
import io.stele.harness.ParserFuzz;
import io.stele.protocol.LimitLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeysRequestTest {
    private final LimitLog limits = new LimitLog(line -> {}, () -> 0);

    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        new ParserFuzz(KeysException.class, input -> {
                    String[] parts = new String(input, UTF_8).split("\\?", 2);
                    Form form = new Form();
                    form.add(parts.length > 1 ? parts[1] : "");
                    KeysRequest request = KeysRequest.parse(HttpMethod.PUT, KeyPath.parse(parts[0]), form, limits);
                    assertFalse(State.reads(request.path()).isEmpty());
                })
                .check(
                        ParserFuzz.utf8(
                                "/a/./b/../c?value=%41+b&ttl=60&prevIndex=7&prevExist=true",
                                "/dir/_hidden?dir=1&refresh=true&ttl=1&noValueOnSuccess=false"),
                        1 << 20);
    }
}
