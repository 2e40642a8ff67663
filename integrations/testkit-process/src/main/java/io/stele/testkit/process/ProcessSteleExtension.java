package io.stele.testkit.process;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit 5 extension for a static {@code @RegisterExtension} field. The tests of the class share one {@link
 * ProcessStele} and its data, and stopped members are restarted before each test.
 *
 * <p>The cluster starts on first use, so a {@code @DynamicPropertySource} method can refer to {@link #endpoints}.
 */
public final class ProcessSteleExtension implements BeforeEachCallback, AfterAllCallback {
    private final int members;
    private final String[] flags;
    private ProcessStele cluster;

    /** One node. */
    public ProcessSteleExtension() {
        this(1);
    }

    /** A cluster; see {@link ProcessStele#start(int, String...)}. */
    public ProcessSteleExtension(int members, String... flags) {
        this.members = members;
        this.flags = flags.clone();
    }

    /** Returns the members that the tests share, and starts them if they have not been started. */
    public synchronized ProcessStele cluster() {
        if (cluster == null) {
            cluster = ProcessStele.start(members, flags);
        }
        return cluster;
    }

    /** See {@link ProcessStele#endpoints}. */
    public String endpoints() {
        return cluster().endpoints();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster().restartStopped();
    }

    /** Also called at the end of each {@code @Nested} class, whose outer class still needs the cluster. */
    @Override
    public synchronized void afterAll(ExtensionContext context) {
        boolean isNested =
                context.getParent().flatMap(ExtensionContext::getTestClass).isPresent();
        if (cluster != null && !isNested) {
            cluster.close();
            cluster = null;
        }
    }
}
