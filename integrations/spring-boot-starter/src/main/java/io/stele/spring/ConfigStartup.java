package io.stele.spring;

import java.util.List;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.PropertySource;

/**
 * Looks at the environment just before and just after Spring Boot runs its {@code EnvironmentPostProcessor}s, one of
 * which loads the files and imports. If there was a {@code stele:} import, the context gets an {@link ImportedSources}.
 */
final class ConfigStartup implements ApplicationListener<SpringApplicationEvent>, Ordered {
    /** The order of Spring Boot's listener, whose class has moved in version 4. */
    private static final int POST_PROCESSORS = HIGHEST_PRECEDENCE + 10;

    private Listings listings;
    private List<PropertySource<?>> initial;
    private ImportedSources sources;

    /** A listener has only one place in the order, so this one takes the earlier place. */
    static final class Before implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
        @Override
        public int getOrder() {
            return POST_PROCESSORS - 1;
        }

        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            for (ApplicationListener<?> listener : event.getSpringApplication().getListeners()) {
                if (listener instanceof ConfigStartup startup) {
                    startup.begin(event);
                }
            }
        }
    }

    @Override
    public int getOrder() {
        return POST_PROCESSORS + 1;
    }

    private void begin(ApplicationEnvironmentPreparedEvent event) {
        initial = event.getEnvironment().getPropertySources().stream()
                .filter(source -> !ImportedSources.isImport(source))
                .toList();
        sources = null;
        listings = new Listings();
        listings.enter();
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (listings != null && event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            listings.leave();
            if (!listings.used().isEmpty()) {
                sources = new ImportedSources(
                        prepared.getEnvironment(), ConfigReload.repeating(prepared, initial), listings);
            }
            listings = null;
        } else if (listings != null && event instanceof ApplicationFailedEvent) {
            listings.leave();
            listings = null;
        } else if (sources != null && event instanceof ApplicationContextInitializedEvent initialized) {
            initialized.getApplicationContext().getBeanFactory().registerSingleton(ImportedSources.NAME, sources);
            sources = null;
        }
    }
}
