package io.stele.machine;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.stele.storage.file.UnsupportedVersionException;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The state machine is deterministic: its behaviour depends only on the log entries. */
class ArchitectureTest {
    private static final Set<String> IMPURE = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "java.lang.System.identityHashCode",
            "java.lang.Math.random",
            "java.util.UUID.randomUUID",
            "java.util.Set.of",
            "java.util.Set.copyOf",
            "java.util.Map.of",
            "java.util.Map.copyOf",
            "java.lang.Object.hashCode");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.stele.machine");

    @Test
    void shouldUseNoClockThreadDiskNetworkOrLogger() {
        noClasses()
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAPackage("io.stele.storage.file..")
                        .and(DescribedPredicate.not(JavaClass.Predicates.type(UnsupportedVersionException.class))))
                .check(CLASSES);
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.net..",
                        "java.time..",
                        "java.util.concurrent..",
                        "java.util.random..",
                        "io.aeron..",
                        "io.netty..",
                        "net.openhft..",
                        "org.slf4j..",
                        "io.stele.storage.wal..",
                        "io.stele.consensus..")
                .check(CLASSES);
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.HashMap")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.HashSet")
                .check(CLASSES);
    }

    @Test
    void shouldCallNoNondeterministicMethod() {
        noClasses()
                .should()
                .callMethodWhere(DescribedPredicate.describe("impure", ArchitectureTest::isImpure))
                .check(CLASSES);
    }

    private static boolean isImpure(JavaCall<?> call) {
        return IMPURE.contains(call.getTargetOwner().getFullName() + "." + call.getName());
    }
}
