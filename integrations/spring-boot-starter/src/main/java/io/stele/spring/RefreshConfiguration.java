package io.stele.spring;

import io.stele.client.SteleClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The beans that apply changes of {@code stele:} imports. An application without an import has none of them. */
@Configuration(proxyBeanMethods = false)
@Conditional(RefreshConfiguration.OnImport.class)
final class RefreshConfiguration {
    /** A child context also sees the sources of its parent, which the parent updates. */
    static final class OnImport implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConfigurableListableBeanFactory factory = context.getBeanFactory();
            return factory.containsSingleton(ImportedSources.NAME)
                    || (factory.getParentBeanFactory() == null
                            && context.getEnvironment() instanceof ConfigurableEnvironment environment
                            && environment.getPropertySources().stream().anyMatch(ImportedSources::isImport));
        }
    }

    @Bean
    static BeanRecorder steleBeanRecorder(ConfigurableApplicationContext context) {
        return new BeanRecorder(context);
    }

    @Bean
    static BeanRecorder.AfterBinding steleBindingRecorder(BeanRecorder recorder) {
        return new BeanRecorder.AfterBinding(recorder);
    }

    @Bean
    static RandomValues steleRandomValues(ConfigurableApplicationContext context) {
        return new RandomValues(new BeanInputs(context));
    }

    @Bean
    Rebinder steleRebinder(ConfigurableApplicationContext context, BeanRecorder recorder, RandomValues randoms) {
        return new Rebinder(context, recorder, randoms);
    }

    @Bean
    ConfigRefresher steleConfigRefresher(
            ConfigurableApplicationContext context,
            ObjectProvider<SteleClient> client,
            Rebinder rebinder,
            SteleProperties properties) {
        ImportedSources sources = context.containsLocalBean(ImportedSources.NAME)
                ? context.getBean(ImportedSources.NAME, ImportedSources.class)
                : ImportedSources.withoutStartup(context.getEnvironment());
        return new ConfigRefresher(
                context,
                client::getObject,
                sources,
                rebinder,
                properties.config().refresh());
    }
}
