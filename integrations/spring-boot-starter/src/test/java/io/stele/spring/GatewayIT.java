package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.web.client.RestClient;

/** Runs with Spring Cloud Gateway on the class path, which would configure itself in the other tests too. */
@Tag("slow")
@Timeout(240)
@ExtendWith(SteleExtension.class)
final class GatewayIT {
    @Test
    void shouldRouteToAServiceThatStartsLater(EmbeddedStele stele) throws Exception {
        try (var gateway = DiscoveryTest.run(
                stele,
                "stele.discovery.enabled=true",
                "stele.discovery.register=false",
                "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
                "spring.main.web-application-type=reactive",
                "server.address=127.0.0.1",
                "server.port=0")) {
            String url = "http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port") + "/stock/";
            assertEquals("404", get(url));
            try (var stock = DiscoveryTest.serve(stele, "in stock")) {
                String answer = stock.getEnvironment().getProperty("answer");
                DiscoveryTest.await(() -> get(url).equals(answer));
                ServiceDirectory directory = stock.getBean(ServiceDirectory.class);
                DiscoveryTest.await(
                        () -> directory.isLoaded() && directory.services().contains("stock"));
                stele.stop(0);
                assertEquals(answer, get(url));
                String health = get(stock.getBean(Registration.class).getUri() + "/actuator/health/discoveryComposite");
                assertTrue(health.contains("stock"), health);
                stele.restartStopped();
            }
            DiscoveryTest.await(() -> get(url).equals("404"));
        }
    }

    /** The body, or the status of an error. */
    private static String get(String url) {
        return RestClient.create()
                .get()
                .uri(url)
                .exchange((request, response) -> response.getStatusCode().isError()
                        ? Integer.toString(response.getStatusCode().value())
                        : response.bodyTo(String.class));
    }
}
