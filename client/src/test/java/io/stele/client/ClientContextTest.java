package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.ClientContext.Endpoint;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientContextTest {
    @Test
    void shouldTakeEndpointsAsPeopleWriteThem() {
        ClientContext context = new ClientContext().endpoints("a:1, http://stele_node_1:2, [::1]:3,under_score");
        context.conclude();
        assertEquals(
                List.of(
                        new Endpoint("a", 1, false),
                        new Endpoint("stele_node_1", 2, false),
                        new Endpoint("::1", 3, false),
                        new Endpoint("under_score", 2379, false)),
                context.endpoints);
    }

    @Test
    void shouldRefuseWhatIsNoEndpoint() {
        for (String wrong :
                new String[] {"", "ftp://a:1", "unix://", ":1", "a:b", "u@a_b:1", "a_b:99999999999", "1.2.3.400:1"}) {
            assertThrows(IllegalArgumentException.class, () -> new ClientContext().endpoints(wrong), wrong);
        }
    }
}
