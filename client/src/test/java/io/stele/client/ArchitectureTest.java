package io.stele.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The dependency rules between packages, which a POM cannot express. */
class ArchitectureTest {
    private static final String API = "io.stele.client";
    private static final String INTERNAL = API + ".internal";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(API);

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

    /**
     * The API's package counts as two, because its entry points use the internal packages, and those use its value
     * types. An internal class that used an entry point would make it a value type here, and so close a cycle.
     */
    @Test
    void shouldHaveNoCycles() {
        Set<String> valueTypes = apiTypesThatInternalsReach();
        SliceAssignment assignment = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                String name = type.getPackageName();
                if (valueTypes.contains(topLevelName(type)) || name.equals(INTERNAL + ".value")) {
                    return SliceIdentifier.of("the value types");
                }
                return name.startsWith(API) ? SliceIdentifier.of(name) : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "packages, and the API's value types";
            }
        };
        slices().assignedFrom(assignment).should().beFreeOfCycles().check(CLASSES);
    }

    private static Set<String> apiTypesThatInternalsReach() {
        Set<String> reached = new HashSet<>();
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = reached.addAll(CLASSES.stream()
                    .filter(type -> type.getPackageName().startsWith(INTERNAL) || reached.contains(topLevelName(type)))
                    .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> target.getPackageName().equals(API))
                    .map(ArchitectureTest::topLevelName)
                    .toList());
        }
        return reached;
    }

    private static String topLevelName(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    /** The three exceptions use the entry points, which create them, so any other package would close a cycle. */
    @Test
    void shouldHoldOnlyTheApiInItsPackage() {
        classes()
                .that()
                .resideInAPackage(API)
                .and()
                .areTopLevelClasses()
                .and()
                .haveNameNotMatching(".*\\.(package-info|ClientAccess|NamespacedView|WatchSubscription)")
                .should()
                .bePublic()
                .check(CLASSES);
    }

    @Test
    void shouldShowNoInternalTypeInTheApi() {
        List<String> leaks = CLASSES.stream()
                .filter(type -> !type.getPackageName().startsWith(INTERNAL) && isVisible(type))
                .flatMap(type -> signaturesOf(type.reflect()))
                .filter(signature -> signature.contains(INTERNAL))
                .toList();
        assertEquals(List.of(), leaks);
    }

    private static boolean isVisible(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ArchitectureTest::isVisible).orElse(true);
    }

    private static Stream<String> signaturesOf(Class<?> type) {
        Stream<String> members = Stream.of(
                        Stream.of(type.getDeclaredConstructors()).map(Constructor::toGenericString),
                        Stream.of(type.getDeclaredMethods()).map(Method::toGenericString),
                        Stream.of(type.getDeclaredFields()).map(Field::toGenericString))
                .flatMap(each -> each)
                .filter(member -> member.startsWith("public ") || member.startsWith("protected "));
        String supertypes = type.getGenericSuperclass() + " " + List.of(type.getGenericInterfaces());
        return Stream.concat(members, Stream.of(type + " extends " + supertypes));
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
