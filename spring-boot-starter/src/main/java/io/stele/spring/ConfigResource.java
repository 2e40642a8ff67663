package io.stele.spring;

import io.stele.client.ClientContext;
import java.util.function.Supplier;
import org.springframework.boot.context.config.ConfigDataResource;

/** One {@code stele:} import: its empty source, and how to reach the cluster before the application context exists. */
final class ConfigResource extends ConfigDataResource {
    final ConfigSource source;
    final boolean mayBeUnreachable;

    /** Null if the import is deferred. */
    final Supplier<ClientContext> settings;

    ConfigResource(ConfigSource source, boolean isOptional, Supplier<ClientContext> settings) {
        super(isOptional);
        this.source = source;
        this.settings = settings;
        mayBeUnreachable = isOptional;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigResource resource && source.equals(resource.source);
    }

    @Override
    public int hashCode() {
        return source.hashCode();
    }

    @Override
    public String toString() {
        return source.getName();
    }
}
