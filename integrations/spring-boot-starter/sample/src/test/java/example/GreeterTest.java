package example;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.SteleClient;
import io.stele.testkit.process.ProcessSteleExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Imports are read before dynamic properties exist, so the import starts empty and is filled from the client bean. */
@SpringBootTest(properties = "stele.config.defer=true")
@DirtiesContext
class GreeterTest {
    @RegisterExtension
    static final ProcessSteleExtension STELE = new ProcessSteleExtension();

    @DynamicPropertySource
    static void endpoints(DynamicPropertyRegistry registry) {
        registry.add("stele.endpoints", STELE::endpoints);
    }

    @Test
    void leadsRegistersAndFollowsItsConfiguration(@Autowired Greeter greeter, @Autowired SteleClient client) {
        client.blocking().put("config/greeter/greeter.text", "hi");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            Greeter.Status status = greeter.status();
            return status.text().equals("hi") && status.leader() && status.instances().size() == 1;
        });
        assertEquals(1, greeter.visit());
    }
}
