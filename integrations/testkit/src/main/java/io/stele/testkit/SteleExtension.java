package io.stele.testkit;

import io.stele.client.SteleClient;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit 5 extension that runs an {@link EmbeddedStele} and injects it, or a connected {@link SteleClient}, into test
 * parameters.
 *
 * <p>On a class or in a static {@code @RegisterExtension} field, the tests share one cluster and its data, and stopped
 * members are restarted before each test. On a method or in an instance field, each test gets a new cluster.
 */
public final class SteleExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private final int members;
    private final String[] flags;

    /** Closes a resource with its context. JUnit before 5.13 knows only the deprecated interface. */
    @SuppressWarnings("deprecation")
    private record Scoped(Object value, Runnable closer)
            implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            closer.run();
        }
    }

    /** One node. */
    public SteleExtension() {
        this(1);
    }

    /** A cluster; see {@link EmbeddedStele#start(int, String...)}. */
    public SteleExtension(int members, String... flags) {
        this.members = members;
        this.flags = flags.clone();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster(context).restartStopped();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == EmbeddedStele.class || type == SteleClient.class;
    }

    /** Each client parameter gets its own client, which is closed after the test. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        EmbeddedStele stele = cluster(context);
        if (parameter.getParameter().getType() == EmbeddedStele.class) {
            return stele;
        }
        SteleClient client = stele.connect();
        store(context).put(client, new Scoped(client, client::close));
        return client;
    }

    private EmbeddedStele cluster(ExtensionContext context) {
        return (EmbeddedStele)
                store(context).getOrComputeIfAbsent(EmbeddedStele.class, key -> start(), Scoped.class).value;
    }

    private Scoped start() {
        EmbeddedStele stele = EmbeddedStele.start(members, flags);
        return new Scoped(stele, stele::close);
    }

    private ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(this));
    }
}
