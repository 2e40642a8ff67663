package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The static files of {@code /ui}, from the class path. They are public, and hold no cluster data. */
final class PageFiles {
    private static final Pattern OWN_FILE = Pattern.compile("/ui/[a-z]{1,20}\\.(js|css)");

    private static final Map<String, Supplier<String>> OTHER_FILES = Map.of(
            "/", () -> "ui/index.html",
            "/ui", () -> "ui/status.html",
            "/ui/", () -> "ui/status.html",
            "/ui/jsdiff.js", () -> inWebJar("diff", "diff.min.js"),
            "/ui/uplot.js", () -> inWebJar("uplot", "uPlot.iife.min.js"),
            "/ui/uplot.css", () -> inWebJar("uplot", "uPlot.min.css"));

    private PageFiles() {}

    static boolean has(String path) {
        return OTHER_FILES.containsKey(path)
                || (OWN_FILE.matcher(path).matches() && PageFiles.class.getResource(path.substring(1)) != null);
    }

    static String type(String path) {
        String subtype = path.endsWith(".js") ? "javascript" : path.endsWith(".css") ? "css" : "html";
        return "text/" + subtype + "; charset=utf-8";
    }

    /** For a path that {@link #has} accepts. */
    static String content(String path) {
        return read(OTHER_FILES.getOrDefault(path, () -> path.substring(1)).get());
    }

    private static String inWebJar(String artifact, String file) {
        String prefix = "version=";
        String version = read("/META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
        return "/META-INF/resources/webjars/" + artifact + '/' + version + "/dist/" + file;
    }

    private static String read(String resource) {
        try (InputStream in = PageFiles.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException(resource + " is not on the class path");
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
