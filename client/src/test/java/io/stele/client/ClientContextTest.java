package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.dial.Endpoints;
import io.stele.client.internal.settings.Endpoint;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ClientContextTest {
    @Test
    void shouldNotRepeatThePasswordOfAMalformedEndpoint() {
        for (String endpoint : new String[] {"ftp://root:hunter2@host:1", "http://root:hunter2@ho^st:1"}) {
            Throwable refusal =
                    assertThrows(IllegalArgumentException.class, () -> new ClientContext().endpoints(endpoint));
            for (Throwable each = refusal; each != null; each = each.getCause()) {
                assertFalse(each.getMessage().contains("hunter2"), each.getMessage());
            }
        }
    }

    @Test
    void shouldAcceptTheUsualEndpointForms() {
        ClientContext context = new ClientContext().endpoints("a:1, http://stele_node_1:2, [::1]:3,under_score");
        context.settings.conclude();
        assertEquals(
                List.of(
                        new Endpoint("a", 1, false),
                        new Endpoint("stele_node_1", 2, false),
                        new Endpoint("::1", 3, false),
                        new Endpoint("under_score", 2379, false)),
                context.settings.endpoints);
    }

    @Test
    void shouldRefuseInvalidEndpoints() {
        for (String wrong :
                new String[] {"", "ftp://a:1", "unix://", ":1", "a:b", "u@a_b:1", "a_b:99999999999", "1.2.3.400:1"}) {
            assertThrows(IllegalArgumentException.class, () -> new ClientContext().endpoints(wrong), wrong);
        }
    }

    @Test
    void shouldNeverFallBackToPlaintext() {
        ClientContext context = new ClientContext().endpoints("a:1").tls(ClientTls.DEFAULT);
        context.settings.conclude();
        Endpoints endpoints = new Endpoints(context.settings, context.settings.loadTls());
        Member leader = new Member(2, "b", List.of(), List.of("http://b:1", "b:2", "https://b:3"), false);
        endpoints.learn(List.of(leader), Set.of(), 2, new Header(1, 1, 1, 1));
        assertEquals(2, endpoints.count());
        assertEquals(new Endpoint("b", 3, true), endpoints.leader(0));

        ClientContext contradictory =
                new ClientContext().endpoints("http://a:1").tls(ClientTls.DEFAULT);
        contradictory.settings.conclude();
        assertThrows(IllegalArgumentException.class, contradictory.settings::loadTls);
    }

    @Test
    void shouldTryEveryAddressOfANameInAnyOrderOfAnswers() throws Exception {
        Endpoint name = new Endpoint("stele.test", 1, false);
        ClientContext context = new ClientContext().endpoints("stele.test:1");
        context.settings.conclude();
        Endpoints endpoints = new Endpoints(context.settings, null);
        InetAddress first = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        InetAddress second = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        assertEquals(first, endpoints.choose(name, List.of(first, second)));
        endpoints.failed(name, first, 0);
        assertEquals(second, endpoints.choose(name, List.of(first, second)));
        assertTrue(endpoints.hasUntriedAddress());
        endpoints.failed(name, second, 0);
        assertFalse(endpoints.hasUntriedAddress());
        assertEquals(first, endpoints.choose(name, List.of(second, first)));
    }
}
