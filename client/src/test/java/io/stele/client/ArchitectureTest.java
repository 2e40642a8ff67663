package io.stele.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** The dependency rules between packages, which a POM cannot express. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.stele.client");

    @Test
    void shouldUseTheNetworkOnlyThroughTransport() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "java.nio.channels..")
                .check(CLASSES);
    }

    @Test
    void shouldKeepMicrometerOptional() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.stele.client.metrics")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.micrometer..")
                .check(CLASSES);
    }

    /** Application tasks that wait for a recipe may occupy all of its threads. On Java 25 it runs timeouts too. */
    @Test
    void shouldNeverUseTheCommonPool() {
        noClasses()
                .should()
                .accessTargetWhere(DescribedPredicate.describe("the common pool", ArchitectureTest::usesCommonPool))
                .check(CLASSES);
    }

    private static boolean usesCommonPool(JavaAccess<?> access) {
        String name = access.getName();
        String signature = access.getTarget().getFullName();
        return (name.endsWith("Async") && !signature.contains(Executor.class.getName()))
                || access.getTargetOwner().getName().startsWith("java.util.concurrent.ForkJoin")
                || name.startsWith("parallel")
                || Set.of("delayedExecutor", "defaultExecutor", "orTimeout", "completeOnTimeout")
                        .contains(name);
    }

    @Test
    void shouldNotDependOnSpring() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.springframework..")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoCycles() {
        slices().matching("io.stele.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldAvoidAgronaClassesThatNeedAJvmFlag() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org.agrona.(concurrent|Expandable|Unsafe|BufferUtil).*")
                .check(CLASSES);
    }
}
