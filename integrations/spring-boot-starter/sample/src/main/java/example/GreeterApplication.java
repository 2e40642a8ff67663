package example;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Discovery;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.Registration;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A service whose instances find each other, elect a leader and share their configuration. It has no retry code. */
@SpringBootApplication
@EnableScheduling
@EnableConfigurationProperties(GreeterProperties.class)
public class GreeterApplication {
    private static final Duration TTL = Duration.ofSeconds(5);

    @Value("${instance:${random.uuid}}")
    private String instance;

    public static void main(String[] args) {
        SpringApplication.run(GreeterApplication.class, args);
    }

    @Bean
    LeaderLatch latch(SteleClient client) {
        return LeaderLatch.start(client, "leaders/greeter", instance, TTL);
    }

    @Bean
    Registration registration(SteleClient client, @Value("${url:http://localhost:${server.port:8080}}") String url) {
        return Registration.start(client, "services/greeter", instance, Bytes.of(url), TTL);
    }

    @Bean
    Discovery discovery(SteleClient client) {
        return Discovery.start(client, "services/greeter");
    }
}
