package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenJarsTest {
    @Test
    void shouldReadAResourceAfterItsJarWasReplaced(@TempDir Path directory) throws IOException {
        Path jar = directory.resolve("one release.jar");
        write(jar, 1);
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            OpenJars.keep(loader);
            Files.delete(jar);
            write(jar, 2);
            try (InputStream page = loader.getResourceAsStream("page")) {
                assertEquals(1, page.read());
            }
        }
    }

    private static void write(Path jar, int content) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            out.putNextEntry(new JarEntry("page"));
            out.write(content);
        }
    }
}
