package io.stele.index;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import net.openhft.chronicle.hash.VanillaGlobalMutableState;
import net.openhft.compiler.CachedCompiler;

/**
 * Defines two classes from the build, with which Chronicle Map needs no Java compiler:
 *
 * <ul>
 *   <li>The generated class for a map's header. Chronicle compiles it if it does not find it.
 *   <li>On a runtime without a compiler, a {@code CompilerUtils} that does not look for one. Chronicle initializes that
 *       class even if it has nothing to compile, and the original would fail.
 * </ul>
 *
 * <p>They belong in Chronicle's packages, and are stored as resources because two jars on a module path cannot share a
 * package.
 */
final class ChronicleClasses {
    private ChronicleClasses() {}

    /** Does nothing if the header's class exists, as it also may in an application that uses Chronicle Map itself. */
    static synchronized void define() {
        Class<?> header = VanillaGlobalMutableState.class;
        try {
            Class.forName(header.getName() + "$$Native", false, header.getClassLoader());
        } catch (ClassNotFoundException absent) {
            defineBeside(header, "map-header.bin");
            if (ModuleLayer.boot().findModule("jdk.compiler").isEmpty()) {
                defineBeside(CachedCompiler.class, "no-compiler.bin");
            }
        }
    }

    private static void defineBeside(Class<?> type, String resource) {
        try (InputStream bytes = ChronicleClasses.class.getResourceAsStream(resource)) {
            if (bytes == null) {
                throw new IllegalStateException(resource + " is missing; build the index module with Maven");
            }
            MethodHandles.privateLookupIn(type, MethodHandles.lookup()).defineClass(bytes.readAllBytes());
        } catch (IOException | IllegalAccessException e) {
            throw new IllegalStateException("cannot load " + resource + ": " + e, e);
        }
    }
}
