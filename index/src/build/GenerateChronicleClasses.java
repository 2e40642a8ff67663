import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.tools.ToolProvider;
import net.openhft.chronicle.hash.VanillaGlobalMutableState;
import net.openhft.chronicle.values.ValueModel;

/**
 * A build step: compiles the classes that {@code ChronicleClasses} loads. The arguments are a work directory and the
 * directory of the resources.
 */
final class GenerateChronicleClasses {
    private static final String COMPILER_UTILS = """
            package net.openhft.compiler;

            public final class CompilerUtils {
                public static final CachedCompiler CACHED_COMPILER = new CachedCompiler(null, null);
            }
            """;

    private GenerateChronicleClasses() {}

    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Path work = Files.createDirectories(Path.of(args[0]));
        Path resources = Files.createDirectories(Path.of(args[1]));
        String name = VanillaGlobalMutableState.class.getSimpleName() + "$$Native";

        Method generator = Class.forName("net.openhft.chronicle.values.Generators")
                .getDeclaredMethod("generateNativeClass", ValueModel.class, String.class);
        generator.setAccessible(true);
        String code = (String) generator.invoke(null, ValueModel.acquire(VanillaGlobalMutableState.class), name);
        compile(name, code, work, resources.resolve("map-header.bin"));
        compile("CompilerUtils", COMPILER_UTILS, work, resources.resolve("no-compiler.bin"));
    }

    private static void compile(String name, String code, Path work, Path resource) throws IOException {
        Path source = Files.writeString(work.resolve(name + ".java"), code);
        String[] options = {"--release", "17", "-proc:none", "-nowarn", source.toString()};
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, options) != 0) {
            throw new IllegalStateException("cannot compile " + source);
        }
        Files.copy(work.resolve(name + ".class"), resource, StandardCopyOption.REPLACE_EXISTING);
    }
}
