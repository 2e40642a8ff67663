package io.stele.transport.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The resolver's search list and {@code ndots}, which the JDK's DNS client does not apply. */
public record SearchList(List<String> domains, int dotsMin) {
    private static final Path FILE = Path.of("/etc/resolv.conf");

    static SearchList ofHost() {
        try {
            return parse(Files.exists(FILE) ? Files.readAllLines(FILE, ISO_8859_1) : List.of());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + FILE + ": " + e, e);
        }
    }

    /** Reads the lines of a {@code resolv.conf}. */
    public static SearchList parse(List<String> lines) {
        List<String> domains = List.of();
        int dotsMin = 1;
        for (String line : lines) {
            List<String> fields = List.of(line.replaceFirst("[#;].*", "").trim().split("\\s+", -1));
            if (fields.get(0).matches("search|domain")) {
                domains = fields.stream()
                        .skip(1)
                        .filter(each -> !each.equals("."))
                        .toList();
            }
            for (String field : fields) {
                if (fields.get(0).equals("options") && field.matches("ndots:[0-9]{1,9}")) {
                    dotsMin = Integer.parseInt(field.substring("ndots:".length()));
                }
            }
        }
        return new SearchList(domains, dotsMin);
    }

    /** The names to look up, in order, until one has records. */
    public List<String> candidates(String name) {
        if (name.endsWith(".")) {
            return List.of(name);
        }
        List<String> names = new ArrayList<>();
        domains.forEach(domain -> names.add(name + "." + domain));
        names.add(name.chars().filter(c -> c == '.').count() >= dotsMin ? 0 : names.size(), name);
        return names;
    }
}
