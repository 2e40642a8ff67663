package io.stele.spring;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.cloud.util.ConditionalOnBootstrapDisabled;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Replaces the three beans behind Spring Cloud's refresh. The originals would swap the imports for sources that may be
 * empty, bind unvalidated values onto live beans, and discard scoped beans that cannot be created again. In an
 * application without a {@code stele:} import, the replacements behave like the originals.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(RefreshScope.class)
@ConditionalOnProperty(name = RefreshAutoConfiguration.REFRESH_SCOPE_ENABLED, matchIfMissing = true)
final class CloudConfiguration {
    /** Tells Spring Cloud's listeners of a change that the beans have already received. */
    private static final class Applied extends EnvironmentChangeEvent {
        private static final long serialVersionUID = 1L;

        Applied(ApplicationContext context, Set<String> names) {
            super(context, names);
        }
    }

    @Bean
    ChangeListener steleRefreshScopeListener(ApplicationContext context) {
        return new ChangeListener(context);
    }

    @Bean
    @ConditionalOnMissingBean(RefreshScope.class)
    static RefreshScope refreshScope() {
        return new CheckedScope();
    }

    @Bean
    @ConditionalOnMissingBean(value = ConfigurationPropertiesBeans.class, search = SearchStrategy.CURRENT)
    static ConfigurationPropertiesBeans configurationPropertiesBeans() {
        return new ConfigurationPropertiesBeans();
    }

    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    ConfigurationPropertiesRebinder configurationPropertiesRebinder(
            ConfigurationPropertiesBeans beans, Rebinder rebinder, ApplicationContext context) {
        return new CheckedRebinder(beans, rebinder, context);
    }

    @Bean
    @ConditionalOnMissingBean(ContextRefresher.class)
    @ConditionalOnBootstrapDisabled
    ConfigDataContextRefresher configDataContextRefresher(
            ConfigurableApplicationContext context, RefreshScope scope, ConfigRefresher refresher) {
        RefreshAutoConfiguration.RefreshProperties properties = Binder.get(context.getEnvironment())
                .bindOrCreate(
                        RefreshAutoConfiguration.REFRESH_SCOPE_PREFIX,
                        RefreshAutoConfiguration.RefreshProperties.class);
        return new ConfigDataContextRefresher(context, scope, properties) {
            @Override
            protected void updateEnvironment() {
                ConfigLoader.keeping(ConfigSource.in(context.getEnvironment()), super::updateEnvironment);
                refresher.read();
            }
        };
    }

    /** Runs first, so that the application's listeners see refreshed beans. */
    @Order(Ordered.HIGHEST_PRECEDENCE)
    record ChangeListener(ApplicationContext context) implements ApplicationListener<SteleConfigChangedEvent> {
        @Override
        public void onApplicationEvent(SteleConfigChangedEvent event) {
            if (event.getSource() == context) {
                context.publishEvent(new Applied(context, event.names()));
                context.getBean(RefreshScope.class).refreshAll();
            }
        }
    }

    /** Public for JMX. */
    public static final class CheckedRebinder extends ConfigurationPropertiesRebinder {
        private final Rebinder rebinder;
        private final ApplicationContext context;

        CheckedRebinder(ConfigurationPropertiesBeans beans, Rebinder rebinder, ApplicationContext context) {
            super(beans);
            this.rebinder = rebinder;
            this.context = context;
            rebinder.configure(
                    name -> getNeverRefreshable().contains(name)
                            || getNeverRefreshable()
                                    .contains(BeanUpdate.target(context.getBean(name))
                                            .getClass()
                                            .getName()),
                    super::rebind);
        }

        @Override
        public void onApplicationEvent(EnvironmentChangeEvent event) {
            if (!(event instanceof Applied)) {
                super.onApplicationEvent(event);
            }
        }

        @Override
        public void rebind() {
            if (!rebinder.isActive()) {
                super.rebind();
                return;
            }
            rebinder.rebind();
            getBeanNames().stream()
                    .filter(name -> !context.containsLocalBean(name))
                    .forEach(super::rebind);
            context.getBean(ConfigRefresher.class).refreshSoon(); // reports what the refresh has read
        }
    }

    /** Public for JMX. */
    public static final class CheckedScope extends RefreshScope {
        private ConfigurableApplicationContext context;

        @Override
        public void setApplicationContext(ApplicationContext value) {
            super.setApplicationContext(value);
            context = (ConfigurableApplicationContext) value;
        }

        @Override
        public void refreshAll() {
            Rebinder rebinder = context.getBean(Rebinder.class);
            if (!rebinder.isActive()) {
                super.refreshAll();
                return;
            }
            List<String> names = Stream.of(context.getBeanDefinitionNames())
                    .filter(name -> getName()
                            .equals(context.getBeanFactory()
                                    .getBeanDefinition(name)
                                    .getScope()))
                    .toList();
            rebinder.renew(names, name -> {
                if (destroy(name)) { // created at once, while the properties are known to be valid
                    context.getBean(name);
                }
            });
            context.publishEvent(new RefreshScopeRefreshedEvent());
        }
    }
}
