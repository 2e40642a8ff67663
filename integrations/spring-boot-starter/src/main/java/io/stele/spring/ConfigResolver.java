package io.stele.spring;

import io.stele.client.ClientContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;

/** Resolves {@code stele:PREFIX}. Without a prefix, it is {@code config/NAME/} for {@code spring.application.name}. */
final class ConfigResolver implements ConfigDataLocationResolver<ConfigResource> {
    static final String SCHEME = "stele:";

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(SCHEME);
    }

    /** Waits for the profiles, which may change the endpoints. */
    @Override
    public List<ConfigResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ConfigResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        Binder binder = context.getBinder();
        if (!binder.bind("stele.enabled", Boolean.class).orElse(true)) {
            return List.of();
        }
        SteleProperties properties = binder.bindOrCreate("stele", SteleProperties.class);
        if (properties.config().defer() && !properties.config().refresh()) {
            throw new IllegalArgumentException("stele.config.defer needs stele.config.refresh");
        }
        ClientProperties others = binder.bindOrCreate("stele", ClientProperties.class);
        Supplier<ClientContext> settings = properties.config().defer()
                ? null
                : () -> properties
                        .toContext(others, name -> bundle(binder, name))
                        .connectLazily(false);
        String application =
                binder.bind("spring.application.name", String.class).orElse("application");
        return binder
                .bindOrCreate("stele.config", ConfigLayout.class)
                .places(location.getNonPrefixedValue(SCHEME), application, profiles.getAccepted())
                .stream()
                .map(place -> new ConfigResource(place, location.isOptional(), settings))
                .toList();
    }

    /** The registry of SSL bundles is a bean, which does not exist yet. */
    private static Supplier<SSLContext> bundle(Binder binder, String name) {
        SslProperties.Bundles bundles =
                binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        SslBundle bundle;
        if (bundles.getPem().containsKey(name)) {
            bundle = PropertiesSslBundle.get(bundles.getPem().get(name));
        } else if (bundles.getJks().containsKey(name)) {
            bundle = PropertiesSslBundle.get(bundles.getJks().get(name));
        } else {
            throw new IllegalArgumentException(
                    "stele.ssl.bundle is " + name + ", but spring.ssl.bundle has no such bundle");
        }
        SSLContext created = bundle.createSslContext();
        return () -> created;
    }
}
