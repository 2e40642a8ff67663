package io.stele.systemtests;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules that hold for all modules. */
@Tag("slow")
final class ArchitectureTest {
    private final JavaClasses classes = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/shaded/"))
            .importPackages("io.stele");

    /**
     * The client's internal packages use the value types of its API, whose entry points use them, and neither can leave
     * {@code io.stele.client}. The client's own {@code ArchitectureTest} finds no cycle with the two told apart.
     */
    @Test
    void shouldHaveNoCycleBetweenPackages() {
        slices().matching("io.stele.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(resideInAPackage("io.stele.client.internal.*"), resideInAPackage("io.stele.client"))
                .check(classes);
    }

    /** Any release may reword a message. The exceptions read texts of the system or a library, which give no code. */
    @Test
    void shouldNotDecideByTheTextOfAnException() {
        assertEquals(
                Set.of("Main", "ServerReader", "Surveyor"),
                classes.stream()
                        .filter(ArchitectureTest::comparesAMessage)
                        .map(JavaClass::getSimpleName)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static boolean comparesAMessage(JavaClass type) {
        Set<Integer> lines = type.getMethodCallsFromSelf().stream()
                .filter(call -> call.getName().matches("get(Localized)?Message"))
                .map(JavaMethodCall::getLineNumber)
                .collect(Collectors.toSet());
        return type.getMethodCallsFromSelf().stream()
                .anyMatch(call -> lines.contains(call.getLineNumber())
                        && call.getTargetOwner().isEquivalentTo(String.class)
                        && call.getName().matches("contains|startsWith|endsWith|equals.*|matches"));
    }
}
