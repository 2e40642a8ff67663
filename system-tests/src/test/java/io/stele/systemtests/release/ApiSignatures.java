package io.stele.systemtests.release;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Lists the public Java API as text, one fact a line: a type name, a space, and something that callers may rely on. Run
 * against the jars of a release, it records the file that {@code ReleasedApiTest} reads.
 */
public final class ApiSignatures {
    /** Marks a method that code outside the project has to implement. Adding one breaks that code. */
    static final String REQUIRES = " requires ";

    private static final Pattern ROOT =
            Pattern.compile("io/stele/(client/(recipes/|metrics/)?|testkit/(process/)?|spring/|server/(?=Server\\.)"
                    + "|server/config/(?=ServerOptions\\.|ConfigException\\.|Version\\.))\\w+\\.class");
    private static final Pattern OWN_TYPE = Pattern.compile("io\\.stele\\.[\\w.$]+");

    /** Types that an embedded server exposes, but whose other members are internal. */
    private static final Map<String, Set<String>> PARTLY_PUBLIC = Map.of(
            "io.stele.server.node.Node", Set.of("status", "identity"),
            "io.stele.server.node.state.NodeIdentity", Set.of("clusterId", "memberId"));

    private ApiSignatures() {}

    /** Prints the API of the jars on the class path: the root types and every type in their signatures. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        ArrayDeque<String> pending = new ArrayDeque<>();
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (jar.endsWith(".jar")) {
                try (ZipFile zip = new ZipFile(jar)) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(ROOT.asMatchPredicate())
                            .forEach(name ->
                                    pending.add(name.replace(".class", "").replace('/', '.')));
                }
            }
        }
        Set<String> seen = new HashSet<>();
        Set<String> lines = new TreeSet<>();
        while (!pending.isEmpty()) {
            String name = pending.poll();
            if (seen.add(name)) {
                for (String line : of(name)) {
                    lines.add(line);
                    OWN_TYPE.matcher(line).results().forEach(match -> pending.add(match.group()));
                }
            }
        }
        lines.forEach(System.out::println);
    }

    /** The lines of one type; none unless it is public. */
    static List<String> of(String name) throws ReflectiveOperationException {
        Class<?> type = Class.forName(name, false, ApiSignatures.class.getClassLoader());
        if (!Modifier.isPublic(type.getModifiers())) {
            return List.of();
        }
        Set<String> only = PARTLY_PUBLIC.get(name);
        boolean isExtensible = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
        List<String> facts = new ArrayList<>(List.of(type.isInterface() ? " interface" : " class"));
        if (isExtensible) {
            facts.add(" extensible");
        }
        for (Method method : type.getMethods()) {
            boolean isOwn = method.getDeclaringClass().getName().startsWith("io.stele.");
            if (isOwn && !method.isSynthetic() && (only == null || only.contains(method.getName()))) {
                String signature = method.getName() + parameters(method) + ": "
                        + method.getGenericReturnType().getTypeName();
                facts.add(" method " + scope(method.getModifiers()) + signature);
                if (isExtensible && Modifier.isAbstract(method.getModifiers())) {
                    facts.add(REQUIRES + signature);
                }
            }
        }
        if (only == null) {
            addStructure(type, facts);
        }
        return facts.stream().map(fact -> name + fact).toList();
    }

    private static void addStructure(Class<?> type, List<String> facts) {
        for (Class<?> parent = type.getSuperclass();
                parent != null && parent != Object.class;
                parent = parent.getSuperclass()) {
            facts.add(" extends " + parent.getName());
        }
        for (Class<?> parent : type.getInterfaces()) {
            if (Modifier.isPublic(parent.getModifiers())) {
                facts.add(" implements " + parent.getName());
            }
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            if (Modifier.isPublic(nested.getModifiers())) {
                facts.add(" declares " + nested.getName());
            }
        }
        for (Executable constructor : type.getConstructors()) {
            facts.add(" constructor " + parameters(constructor));
        }
        for (Field field : type.getFields()) {
            facts.add(" field " + scope(field.getModifiers()) + field.getName() + ": "
                    + field.getGenericType().getTypeName());
        }
    }

    private static String scope(int modifiers) {
        return Modifier.isStatic(modifiers) ? "static " : "";
    }

    private static String parameters(Executable executable) {
        String thrown = names(executable.getGenericExceptionTypes());
        return "(" + names(executable.getGenericParameterTypes()) + (executable.isVarArgs() ? " varargs)" : ")")
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String names(Type[] types) {
        return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }
}
