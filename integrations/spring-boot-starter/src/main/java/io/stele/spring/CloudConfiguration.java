package io.stele.spring;

import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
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
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Replaces the three beans behind Spring Cloud's refresh, in an application with a {@code stele:} import. The originals
 * keep sources that have gone, bind unvalidated values onto live beans, and destroy a scoped bean before they know
 * that it can be created again.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(RefreshScope.class)
@ConditionalOnProperty(name = RefreshAutoConfiguration.REFRESH_SCOPE_ENABLED, matchIfMissing = true)
@Conditional(RefreshConfiguration.OnImport.class)
final class CloudConfiguration {
    @Bean
    SmartInitializingSingleton steleRefreshScopeListener(ApplicationContext context, ConfigRefresher refresher) {
        return () -> refresher.tellCloud(names -> {
            try {
                context.publishEvent(new EnvironmentChangeEvent(context, names));
            } finally {
                context.getBean(RefreshScope.class).refreshAll();
            }
        });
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
    @Lazy(false)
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
        return new ConfigDataContextRefresher(context, scope, new RefreshAutoConfiguration.RefreshProperties()) {
            @Override
            public synchronized Set<String> refresh() {
                ImportedSources.Change change = refresher.read();
                refresher.publish(change);
                return change.names();
            }

            /** The watch will not report again what this has read, so scoped beans get a change of Stele now. */
            @Override
            public synchronized Set<String> refreshEnvironment() {
                ImportedSources.Change change = refresher.read();
                if (change.importedNames().isEmpty()) {
                    context.publishEvent(new EnvironmentChangeEvent(context, change.names()));
                } else {
                    refresher.publish(change);
                }
                return change.names();
            }
        };
    }

    /** Public for JMX. */
    public static final class CheckedRebinder extends ConfigurationPropertiesRebinder {
        private final Rebinder rebinder;
        private final ApplicationContext context;

        CheckedRebinder(ConfigurationPropertiesBeans beans, Rebinder rebinder, ApplicationContext context) {
            super(beans);
            this.rebinder = rebinder;
            this.context = context;
            rebinder.useCloudRules(this::getNeverRefreshable);
        }

        @Override
        public void rebind() {
            rebinder.rebind();
            getBeanNames().stream()
                    .filter(name -> !context.containsLocalBean(name))
                    .forEach(super::rebind);
        }
    }

    /** Public for JMX. */
    public static final class CheckedScope extends RefreshScope {
        private ConfigurableApplicationContext context;
        private ScopedInstances instances;

        @Override
        public void setApplicationContext(ApplicationContext value) {
            super.setApplicationContext(value);
            context = (ConfigurableApplicationContext) value;
            instances = new ScopedInstances(context.getBeanFactory());
        }

        @Override
        public Object get(String name, ObjectFactory<?> factory) {
            try {
                Object bean = instances.get(name, factory);
                getErrors().remove(name);
                return bean;
            } catch (RuntimeException e) {
                getErrors().put(name, e); // for the health indicator
                throw e;
            }
        }

        @Override
        public void registerDestructionCallback(String name, Runnable callback) {
            instances.onDestruction(name, callback);
        }

        @Override
        public Object remove(String name) {
            return instances.remove(name);
        }

        @Override
        protected ReadWriteLock getLock(String name) {
            return instances.callLock(name);
        }

        @Override
        public boolean refresh(String name) {
            String target = ScopedProxyUtils.isScopedTarget(name) ? name : ScopedProxyUtils.getTargetBeanName(name);
            boolean isReplaced = instances.replace(target::equals);
            if (isReplaced) {
                context.publishEvent(new RefreshScopeRefreshedEvent(target));
            }
            return isReplaced;
        }

        @Override
        public void refreshAll() {
            getErrors().clear();
            instances.replace(name -> true);
            context.publishEvent(new RefreshScopeRefreshedEvent());
        }

        @Override
        public void destroy() {
            instances.destroyAll();
        }
    }
}
