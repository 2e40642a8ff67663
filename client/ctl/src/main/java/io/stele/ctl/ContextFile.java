package io.stele.ctl;

import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Octets;
import io.stele.protocol.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A context: the endpoints and TLS files of one cluster, as lines of {@code flag: value}. {@code stele init},
 * {@code stele join} and {@code stele certificate} write them. It fills in only what flags and variables leave open.
 */
final class ContextFile {
    static final String VARIABLE = "STELECTL_CONTEXT";

    private static final String OF_HOST = "/etc/stele/host/context";
    private static final List<String> KEYS = List.of(Invocation.ENDPOINTS, "cacert", "cert", "key");

    private ContextFile() {}

    static void addTo(Map<String, String> values, Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "");
        if (named.equals("none") || (named.isEmpty() && describesAnotherCluster(values))) {
            return;
        }
        Path file = named.isEmpty() ? find(environment.getOrDefault("HOME", "")) : Path.of(named);
        if (file == null) {
            return;
        }
        Map<String, String> context = read(file);
        if (values.containsKey("cert") || values.containsKey("key")) {
            context.keySet().removeAll(List.of("cert", "key"));
        }
        context.putAll(values);
        values.putAll(context);
    }

    /**
     * Other endpoints with TLS may be further members of this cluster. The client presents its certificate to them only
     * if the context's CA has signed theirs.
     */
    private static boolean describesAnotherCluster(Map<String, String> values) {
        for (String endpoint :
                values.getOrDefault(Invocation.ENDPOINTS, "https://").split(",", -1)) {
            if (!endpoint.startsWith("https://")) {
                return true;
            }
        }
        return !values.getOrDefault(Invocation.DISCOVERY_SRV, "").isEmpty()
                || values.containsKey("cacert")
                || values.containsKey("insecure-skip-tls-verify");
    }

    private static Path find(String home) {
        Path own = Path.of(home, ".config/stele/context");
        if (!home.isEmpty() && Files.exists(own)) {
            return own;
        }
        return Files.isReadable(Path.of(OF_HOST)) ? Path.of(OF_HOST) : null;
    }

    private static Map<String, String> read(Path file) {
        String[] lines;
        try {
            lines = TextFile.read(file).split("\n", -1);
        } catch (IOException e) {
            throw invalid(
                    file,
                    e instanceof NoSuchFileException
                            ? "no such file"
                            : e instanceof AccessDeniedException ? "permission denied" : e.getMessage());
        }
        Map<String, String> context = new HashMap<>();
        for (int i = 0; i < lines.length; i++) {
            String[] parts = lines[i].strip().split(":", 2);
            if (lines[i].isBlank() || parts[0].startsWith("#")) {
                continue;
            }
            if (parts.length < 2 || parts[1].isBlank() || parts[1].contains("\0") || !KEYS.contains(parts[0])) {
                throw invalid(file, "line " + (i + 1) + " must be one of " + KEYS + ", a colon and a value");
            }
            String value = parts[1].strip();
            context.put(
                    parts[0],
                    Octets.utf8(
                            parts[0].equals(Invocation.ENDPOINTS)
                                    ? value
                                    : file.resolveSibling(value).toString()));
        }
        return context;
    }

    private static CliException invalid(Path file, String reason) {
        return new CliException(CliException.ERROR, Octets.utf8("cannot use the context " + file + ": " + reason));
    }
}
