package io.stele.gateway;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** The dependency rules between packages, which a POM cannot express. */
class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("pb/")) // generated code
            .importPackages("io.stele.gateway");

    @Test
    void shouldReachTheNodeOnlyThroughTransport() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.stele.server..",
                        "io.stele.admin..",
                        "io.stele.node..",
                        "io.stele.settings..",
                        "io.stele.consensus..",
                        "io.stele.storage..")
                .check(CLASSES);
    }

    @Test
    void shouldKeepOpenTelemetryOptional() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.stele.gateway.tracing")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.opentelemetry..", "io.stele.gateway.tracing")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoCycles() {
        slices().matching("io.stele.gateway.(**)").should().beFreeOfCycles().check(CLASSES);
    }
}
