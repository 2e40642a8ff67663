package io.stele.systemtests.release;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each public type, constructor and method of the Java API has Javadoc, and names the first release that had it. A
 * method inherits the tag of its type, and an override inherits everything.
 */
final class ApiDocumentationTest {
    private static final List<String> PACKAGES = List.of(
            "client/src/main/java/io/stele/client",
            "client/src/main/java/io/stele/client/recipes",
            "client/src/main/java/io/stele/client/metrics",
            "integrations/testkit/src/main/java/io/stele/testkit",
            "integrations/testkit-process/src/main/java/io/stele/testkit/process",
            "integrations/spring-boot-starter/src/main/java/io/stele/spring");
    private static final Pattern SINCE = Pattern.compile("@since (\\d+\\.\\d+\\.\\d+)");
    private static final Pattern MEMBER = Pattern.compile(" (?:method (?:static )?(\\w+)|constructor )\\((.*?)\\)");
    private static final Pattern TYPE_ARGUMENTS = Pattern.compile("<[^<>]*>");
    private static final Pattern QUALIFIER = Pattern.compile("\\w+[.$]| varargs| ");

    private final Map<String, String> firstReleases = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private Trees trees;

    @Test
    void shouldDocumentEveryPublicMethodWithItsFirstRelease() throws IOException {
        for (Release release : Release.values()) {
            Files.readAllLines(release.fixture("api.txt")).forEach(line -> addReleased(line, release.version()));
        }
        List<Path> sources = new ArrayList<>();
        for (String directory : PACKAGES) {
            try (Stream<Path> files = Files.list(Path.of("..", directory))) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    if (Files.readString(file).contains("\npublic ")) {
                        sources.add(file);
                    }
                }
            }
        }
        assertTrue(sources.stream().anyMatch(file -> file.endsWith("SteleClient.java")));
        check(sources);
        assertEquals("", String.join("\n", problems));
    }

    @Test
    void shouldReportMissingJavadocAndWrongTags(@TempDir Path directory) throws IOException {
        addReleased("p.A method bare(): void", "0.1.0");
        addReleased("p.A method old(java.util.List<T>, java.lang.String[] varargs): void", "0.1.0");
        addReleased("p.A method later(): void", "0.2.0");
        check(List.of(Files.writeString(directory.resolve("A.java"), """
                package p;
                /** A type. @since 0.1.0 */
                public interface A<T> {
                    void bare();
                    /** As old as the type. */ void old(List<T> list, String... texts);
                    /** Released later. */ void later();
                    /** Not released. */ void added();
                    /** Not released. @since 0.3.0 */ void tagged();
                    @Override String toString();
                    private void hidden() {}
                }
                """)));
        assertEquals(
                List.of(
                        "p.A.bare() has no Javadoc",
                        "p.A.later() needs @since 0.2.0",
                        "p.A.added() needs @since with the next release"),
                problems);
    }

    private void addReleased(String line, String version) {
        String type = line.substring(0, line.indexOf(' '));
        firstReleases.putIfAbsent(type, version);
        Matcher member = MEMBER.matcher(line);
        if (member.find()) {
            String name = member.group(1) == null ? "<init>" : member.group(1);
            firstReleases.putIfAbsent(signature(type, name, member.group(2)), version);
        }
    }

    /** Sources that are only parsed do not give the packages of types, so the parameters have simple names. */
    private static String signature(String type, String name, String parameters) {
        String erased = parameters;
        while (erased.contains("<")) {
            erased = TYPE_ARGUMENTS.matcher(erased).replaceAll("");
        }
        return type + "." + name + "(" + QUALIFIER.matcher(erased).replaceAll("") + ")";
    }

    private void check(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            trees = Trees.instance(task);
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree declared : unit.getTypeDecls()) {
                    if (declared instanceof ClassTree type && isPublic(type.getModifiers(), false)) {
                        checkType(TreePath.getPath(unit, type), unit.getPackageName() + "." + type.getSimpleName());
                    }
                }
            }
        }
    }

    private void checkType(TreePath path, String name) {
        ClassTree type = (ClassTree) path.getLeaf();
        boolean isInterface = type.getKind() == Tree.Kind.INTERFACE;
        String since = checkComment(path, name, null);
        for (Tree member : type.getMembers()) {
            if (member instanceof ClassTree nested && isPublic(nested.getModifiers(), isInterface)) {
                checkType(new TreePath(path, nested), name + "$" + nested.getSimpleName());
            } else if (member instanceof MethodTree method
                    && isPublic(method.getModifiers(), isInterface)
                    && !method.getModifiers().toString().contains("@Override")) {
                String parameters = method.getParameters().stream()
                        .map(parameter -> parameter.getType().toString())
                        .collect(joining(","));
                checkComment(
                        new TreePath(path, method),
                        signature(name, method.getName().toString(), parameters),
                        since);
            }
        }
    }

    private static boolean isPublic(ModifiersTree modifiers, boolean isInInterface) {
        Set<Modifier> flags = modifiers.getFlags();
        return isInInterface ? !flags.contains(Modifier.PRIVATE) : flags.contains(Modifier.PUBLIC);
    }

    /** Returns the release that the comment names or inherits, or null. */
    private String checkComment(TreePath path, String name, String inherited) {
        String comment = trees.getDocComment(path);
        if (comment == null || comment.isBlank() || comment.strip().startsWith("@")) {
            problems.add(name + " has no Javadoc");
            return inherited;
        }
        Matcher tag = SINCE.matcher(comment);
        String since = tag.find() ? tag.group(1) : inherited;
        String released = firstReleases.get(name);
        if (released != null && !released.equals(since)) {
            problems.add(name + " needs @since " + released);
        } else if (released == null && (since == null || firstReleases.containsValue(since))) {
            problems.add(name + " needs @since with the next release");
        }
        return since;
    }
}
