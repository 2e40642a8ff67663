package io.stele.spring;

import io.stele.client.ClientContext;
import java.util.function.Supplier;
import org.springframework.boot.context.config.ConfigDataResource;

/** One {@code stele:} import: its keys, and how to reach the cluster before the application context exists. */
final class ConfigResource extends ConfigDataResource {
    final ConfigLayout.Place place;
    final boolean mayBeUnreachable;

    /** Null if the import is deferred. */
    final Supplier<ClientContext> settings;

    ConfigResource(ConfigLayout.Place place, boolean isOptional, Supplier<ClientContext> settings) {
        super(isOptional);
        this.place = place;
        this.settings = settings;
        mayBeUnreachable = isOptional;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigResource resource && place.prefix().equals(resource.place.prefix());
    }

    @Override
    public int hashCode() {
        return place.prefix().hashCode();
    }

    @Override
    public String toString() {
        return ConfigResolver.SCHEME + place.prefix();
    }
}
