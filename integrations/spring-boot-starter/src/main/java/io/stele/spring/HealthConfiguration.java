package io.stele.spring;

import io.stele.client.ClusterState;
import io.stele.client.SteleClient;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The health indicator, which is up while the client's member knows a leader. Spring Boot 4 has moved its types. */
final class HealthConfiguration {
    private static final String NAME = "steleHealthIndicator";
    private static final String IS_ENABLED =
            "${management.health.stele.enabled:${management.health.defaults.enabled:true}}";

    private HealthConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(IS_ENABLED)
    static final class Boot3 {
        @Bean(NAME)
        @ConditionalOnMissingBean(name = NAME)
        HealthIndicator indicator(SteleClient client) {
            return () -> {
                ClusterState state = client.clusterState();
                return Health.status(status(state)).withDetail("state", state).build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnExpression(IS_ENABLED)
    static final class Boot4 {
        @Bean(NAME)
        @ConditionalOnMissingBean(name = NAME)
        org.springframework.boot.health.contributor.HealthIndicator indicator(SteleClient client) {
            return () -> {
                ClusterState state = client.clusterState();
                return org.springframework.boot.health.contributor.Health.status(status(state))
                        .withDetail("state", state)
                        .build();
            };
        }
    }

    static String status(ClusterState state) {
        return state == ClusterState.CONNECTED ? "UP" : "DOWN";
    }
}
