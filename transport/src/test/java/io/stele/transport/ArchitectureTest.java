package io.stele.transport;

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
            .withImportOption(location -> !location.contains("-tests.jar")) // the protocol module's tests
            .withImportOption(location -> !location.contains("/protocol/shaded/")) // the relocated bcrypt library
            .withImportOption(location -> !location.contains("/codec/")) // generated code
            .importPackages("io.stele");

    @Test
    void shouldKeepNettyInTheSocketPackages() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "..transport.server..",
                        "..transport.dial",
                        "..transport.socket",
                        "..transport.frontend",
                        "..transport.platform",
                        "..transport.peer.tcp",
                        "..transport.tls")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..")
                .check(CLASSES);
    }

    @Test
    void shouldKeepAeronBehindThePeerPort() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.stele.transport.peer", "io.stele.transport.platform")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.aeron..")
                .check(CLASSES);
    }

    @Test
    void shouldSeeNoOtherModule() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.stele.consensus..",
                        "io.stele.storage..",
                        "io.stele.index..",
                        "io.stele.server..",
                        "io.stele.admin..",
                        "io.stele.node..",
                        "io.stele.settings..")
                .check(CLASSES);
    }

    @Test
    void shouldReachIntoInternalsOnlyFromThePlatformPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..platform")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("(com\\.)?sun\\..*|jdk\\.internal\\..*|io\\.netty\\.util\\.internal\\..*"
                        + "|java\\.lang\\.reflect\\.(Field|Method)")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoCycles() {
        slices().matching("io.stele.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldNameClassesByWhatTheyDo() {
        noClasses().should().haveNameMatching(".*(Impl|Manager|Helper|Utils?)").check(CLASSES);
    }
}
