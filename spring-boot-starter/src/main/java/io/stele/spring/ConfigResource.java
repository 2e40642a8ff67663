package io.stele.spring;

import io.stele.client.ClientContext;
import java.util.function.Supplier;
import org.springframework.boot.context.config.ConfigDataResource;

/** One {@code stele:} import: a key prefix, and how to reach the cluster before the application context exists. */
final class ConfigResource extends ConfigDataResource {
    final String prefix;
    final boolean mayBeUnreachable;

    /** Null if the import is deferred. */
    final Supplier<ClientContext> settings;

    ConfigResource(String prefix, boolean isOptional, Supplier<ClientContext> settings) {
        super(isOptional);
        this.prefix = prefix;
        this.settings = settings;
        mayBeUnreachable = isOptional;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigResource resource && prefix.equals(resource.prefix);
    }

    @Override
    public int hashCode() {
        return prefix.hashCode();
    }

    @Override
    public String toString() {
        return ConfigResolver.SCHEME + prefix;
    }
}
