package io.stele.node.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses where Netty and JNA unpack their native libraries, unless a package has installed those. Hardened hosts mount
 * the temporary directory {@code noexec}, and JNA would use the home directory, which Java calls {@code ?} for a user
 * without a passwd entry.
 */
public final class NativeLibraries {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);
    private static final List<String> PROPERTIES = List.of("io.netty.native.workdir", "jna.tmpdir");

    private NativeLibraries() {}

    /** Call it before a library is loaded. Properties that the operator has set stay. */
    public static void chooseDirectory(Path dataDirectory) {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        List<Path> candidates = candidates(temporary, dataDirectory);
        Path chosen = candidates.stream()
                .filter(NativeLibraries::allowsExecution)
                .findFirst()
                .orElse(null);
        boolean areInstalled = System.getProperty("jna.boot.library.path") != null;
        if (chosen == null && !areInstalled && !PROPERTIES.stream().allMatch(System.getProperties()::containsKey)) {
            LOG.warn(
                    "none of {} is writable and allows execution, so epoll, BoringSSL and read-ahead control are off;"
                            + " name such a directory with STELE_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                    candidates);
        }
        // JNA logs a stack trace for a directory that is not writable.
        Path writable =
                candidates.stream().filter(Files::isWritable).findFirst().orElse(temporary);
        String directory = (chosen == null ? writable : chosen).toString();
        PROPERTIES.forEach(name -> System.getProperties().putIfAbsent(name, directory));
    }

    /** Binds functions that root needs in other users' directories. No library is unpacked into a data directory. */
    static void bindForRoot(Class<?> functions) throws IOException {
        chooseDirectory(Path.of("/root"));
        String problem = "root needs JNA's libjnidispatch.so, on x86-64 or 64-bit Arm Linux, to work safely in another"
                + " user's directory, and cannot load it; install Stele from a package, or run the command as"
                + " that user";
        if (!LinuxPageCache.INSTANCE.load(true)) {
            throw new IOException(problem);
        }
        try {
            LinuxPageCache.bindToLibc(functions);
        } catch (ReflectiveOperationException e) {
            throw new IOException(problem, e);
        }
    }

    /** Keeps JNA from running {@code ldconfig}, in a process that binds only the C library. */
    public static void skipSystemSearch() {
        System.getProperties().putIfAbsent("jna.platform.library.path", "");
    }

    /** Before the first start, the directory in which the data directory will be created stands in for it. */
    static List<Path> candidates(Path temporary, Path dataDirectory) {
        Path volume = dataDirectory.toAbsolutePath();
        while (!Files.exists(volume) && volume.getParent() != null) {
            volume = volume.getParent();
        }
        return Stream.of(temporary, volume, Path.of("/var/tmp"), Path.of("/dev/shm"), Path.of(""))
                .map(Path::toAbsolutePath)
                .distinct()
                .toList();
    }

    static boolean allowsExecution(Path directory) {
        try {
            Path testFile = Files.createTempFile(directory, ".stele-exec", ".tmp");
            try {
                return testFile.toFile().setExecutable(true) && Files.isExecutable(testFile);
            } finally {
                Files.delete(testFile);
            }
        } catch (IOException e) {
            LOG.debug("cannot unpack native libraries into {}: {}", directory, e.toString());
            return false;
        }
    }
}
