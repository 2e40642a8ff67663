package io.stele.systemtests.manual;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Follows the links between the pages, and those that lead into the manual from the product and its sources. */
final class ManualLinksTest {
    private static final Path ROOT = Path.of("..");
    private static final String DOCS = "docs/";
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s#]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    /** A page, with an anchor after it or, as in a log line, a quoted heading before it. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:'([^'\n]+)' in )?(" + DOCS + "[\\w/-]+\\.md)(?:#([\\w-]+))?");

    @Test
    void shouldResolveEveryLinkOfAPage() throws IOException {
        List<String> broken = new ArrayList<>();
        for (ManualPage page : ManualPage.all()) {
            Path file = ROOT.resolve(page.name());
            for (MatchResult link : LINK.matcher(page.prose()).results().toList()) {
                if (!exists(link.group(1).isEmpty() ? file : file.resolveSibling(link.group(1)), link.group(2))) {
                    broken.add(page + ": " + link.group());
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void shouldResolveEveryReferenceOfTheSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        collectSources(ROOT, sources);
        assertTrue(sources.contains(ROOT.resolve("deploy/alerts.yaml")));
        List<String> broken = new ArrayList<>();
        for (Path file : sources) {
            brokenReferences(Files.readString(file, ISO_8859_1)).forEach(each -> broken.add(file + ": " + each));
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void shouldFindAMissingPageAnchorOrHeading() throws IOException {
        String page = DOCS + "recovery.md";
        assertEquals(List.of(), brokenReferences("'Out of space' in " + page + ", " + page + "#corrupt-alarm"));
        for (String text : List.of(DOCS + "none.md", page + "#none", "'No such heading' in\"\n + \" " + page)) {
            assertEquals(1, brokenReferences(text).size(), text);
        }
    }

    private static List<String> brokenReferences(String source) throws IOException {
        List<String> broken = new ArrayList<>();
        if (source.contains(DOCS)) {
            String joined = source.replaceAll("\"\\s*\\+\\s*\"", "");
            for (MatchResult match : REFERENCE.matcher(joined).results().toList()) {
                String anchor = match.group(1) == null ? match.group(3) : anchor(match.group(1));
                if (!exists(ROOT.resolve(match.group(2)), anchor)) {
                    broken.add(match.group());
                }
            }
        }
        return broken;
    }

    /** Leaves out build output, hidden directories and members' data. */
    private static void collectSources(Path directory, List<Path> sources) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                boolean isOutput = name.equals("target") && Files.exists(file.resolveSibling("pom.xml"));
                if (Files.isDirectory(file) && !isOutput && !name.matches("\\..*|.*\\.data")) {
                    collectSources(file, sources);
                } else if (Files.isRegularFile(file) && !name.endsWith(".md")) {
                    sources.add(file);
                }
            }
        }
    }

    private static boolean exists(Path file, String anchor) throws IOException {
        return Files.exists(file)
                && (anchor == null
                        || HEADING.matcher(new ManualPage(file.toString(), Files.readString(file)).prose())
                                .results()
                                .anyMatch(heading -> anchor(heading.group(1)).equals(anchor)));
    }

    /** As GitHub derives it. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }
}
