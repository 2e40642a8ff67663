package io.stele.spring;

import java.util.Set;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;

/** Published after properties from a {@code stele:} import have changed in the environment and have been rebound. */
public final class SteleConfigChangedEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1L;

    private final String[] names;

    SteleConfigChangedEvent(ApplicationContext source, Set<String> names) {
        super(source);
        this.names = names.toArray(String[]::new);
    }

    /** Returns the names of the properties that were added, changed or removed. */
    public Set<String> names() {
        return Set.of(names);
    }
}
