package io.stele.admin.cli;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Keeps a running member on the jars with which it has started, when an upgrade of its package removes or replaces
 * them. The class loader holds each jar open. But Java reads a resource through a second handle, which it opens by the
 * jar's path at the first use, and then keeps.
 */
final class OpenJars {
    private OpenJars() {}

    static void keep() {
        keep(OpenJars.class.getClassLoader());
    }

    static void keep(ClassLoader loader) {
        try {
            for (String entry : List.of("META-INF/MANIFEST.MF", "META-INF/")) { // a jar may lack either
                for (URL url : Collections.list(loader.getResources(entry))) {
                    if (url.openConnection() instanceof JarURLConnection jar) {
                        jar.connect(); // reading the entry would verify a signed jar
                    }
                }
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(OpenJars.class)
                    .warn("cannot hold the jars open, so restart the member right after an upgrade: {}", e.toString());
        }
    }
}
