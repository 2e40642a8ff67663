package io.stele.spring;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.stele.testkit.EmbeddedStele;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** A started application, with the starter's log and change events. Spring Cloud is used if it is on the class path. */
final class RunningApp implements AutoCloseable {
    static final boolean HAS_CLOUD =
            ClassUtils.isPresent("org.springframework.cloud.context.refresh.ContextRefresher", null);

    final List<String> log = new CopyOnWriteArrayList<>();
    final ConfigurableApplicationContext context;
    private final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.stele.spring");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
        }
    };

    @ImportAutoConfiguration({SteleAutoConfiguration.class, PropertyPlaceholderAutoConfiguration.class})
    static final class Plain {}

    @ImportAutoConfiguration({
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        SteleAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class
    })
    static final class WithCloud {}

    RunningApp(EmbeddedStele stele, Class<?> beans, String... properties) {
        ((Logger) LoggerFactory.getLogger("ROOT")).setLevel(Level.OFF);
        logger.setLevel(Level.WARN);
        logger.setAdditive(false);
        logger.addAppender(appender);
        appender.start();
        SpringApplication application = new SpringApplication(beans, HAS_CLOUD ? WithCloud.class : Plain.class);
        application.setRegisterShutdownHook(false);
        application.addListeners(event -> {
            if (event instanceof SteleConfigChangedEvent changed) {
                changes.add(changed.names());
            }
        });
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE); // it would remove the appender
        try {
            context = application.run(Stream.concat(
                            Stream.of("stele.endpoints=" + stele.endpoints(), "spring.main.banner-mode=off"),
                            Stream.of(properties))
                    .map(property -> "--" + property)
                    .toArray(String[]::new));
        } catch (RuntimeException e) {
            logger.detachAppender(appender);
            throw e;
        } finally {
            System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
        }
    }

    String property(String name) {
        return context.getEnvironment().getProperty(name);
    }

    /** Returns once a change of this property has been applied to the beans. */
    void awaitChange(String name) throws InterruptedException {
        while (!changes.take().contains(name)) {
            Thread.onSpinWait();
        }
    }

    boolean hasLogged(String text) {
        return log.stream().anyMatch(line -> line.contains(text));
    }

    void awaitLog(String text) throws InterruptedException {
        while (!hasLogged(text)) {
            Thread.sleep(10);
        }
    }

    /** What {@code POST /actuator/refresh} does. */
    void refresh() {
        context.getBean(ContextRefresher.class).refresh();
    }

    @Override
    public void close() {
        context.close();
        logger.detachAppender(appender);
    }
}
