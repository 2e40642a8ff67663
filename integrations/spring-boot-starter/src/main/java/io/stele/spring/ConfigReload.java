package io.stele.spring;

import java.lang.reflect.Constructor;
import java.util.List;
import java.util.function.BiConsumer;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Has Spring Boot load the configuration again, into a new environment that begins with the same sources as the
 * application's did. Parsing, profiles, precedence and post-processing are thus those of a start.
 */
final class ConfigReload {
    private static final String LISTENER = "EnvironmentPostProcessorApplicationListener";

    private final List<PropertySource<?>> initial;
    private final BiConsumer<ConfigurableEnvironment, ConfigurableApplicationContext> load;

    private ConfigReload(
            List<PropertySource<?>> initial, BiConsumer<ConfigurableEnvironment, ConfigurableApplicationContext> load) {
        this.initial = initial;
        this.load = load;
    }

    /** Runs all {@code EnvironmentPostProcessor}s, as the event did. */
    static ConfigReload repeating(ApplicationEnvironmentPreparedEvent start, List<PropertySource<?>> initial) {
        return new ConfigReload(initial, (environment, context) -> {
            SpringApplication application = start.getSpringApplication();
            for (ApplicationListener<?> original : application.getListeners()) {
                if (original.getClass().getSimpleName().equals(LISTENER)) {
                    // The original would keep the logs of every run.
                    var listener = (SmartApplicationListener) BeanUtils.instantiateClass(original.getClass());
                    listener.onApplicationEvent(copy(start, environment));
                    listener.onApplicationEvent(new ApplicationPreparedEvent(application, start.getArgs(), context));
                }
            }
        });
    }

    /** Loads only the files and imports, as the {@code ConfigDataApplicationContextInitializer} of a test does. */
    static ConfigReload ofConfigData(ConfigurableEnvironment live) {
        return new ConfigReload(
                live.getPropertySources().stream()
                        .filter(source -> !ImportedSources.isImport(source)
                                && !source.getName().startsWith("Config resource"))
                        .toList(),
                (environment, context) -> ConfigDataEnvironmentPostProcessor.applyTo(environment));
    }

    /** By reflection, because the class of the bootstrap context has moved in Spring Boot 4. */
    private static ApplicationEvent copy(ApplicationEnvironmentPreparedEvent start, ConfigurableEnvironment other) {
        Class<?> type = ApplicationEnvironmentPreparedEvent.class;
        Object bootstrap = ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "getBootstrapContext"), start);
        Constructor<?> constructor = type.getConstructors()[0];
        return (ApplicationEvent) BeanUtils.instantiateClass(
                constructor, bootstrap, start.getSpringApplication(), start.getArgs(), other);
    }

    /** Returns the new environment, or throws whatever a start would. */
    ConfigurableEnvironment run(ConfigurableApplicationContext context, Listings listings) {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .forEach(source -> environment.getPropertySources().remove(source.getName()));
        initial.stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(environment.getPropertySources()::addLast);
        ConfigurationPropertySources.attach(environment);
        environment.setActiveProfiles(context.getEnvironment().getActiveProfiles());
        environment.setDefaultProfiles(context.getEnvironment().getDefaultProfiles());
        listings.enter();
        try {
            load.accept(environment, context);
        } finally {
            listings.leave();
        }
        return environment;
    }
}
