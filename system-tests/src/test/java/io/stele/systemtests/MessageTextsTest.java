package io.stele.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Fails when main code decides by the text of a message, which any release may reword. It finds each comparison with an
 * exception's message, an error's text or a phrase, directly or through a variable of the same file.
 */
final class MessageTextsTest {
    private static final Path ROOT = Path.of("..");
    private static final String THE_PLACE = "ErrorTexts.java";

    /** How many other comparisons each file may have. None decides anything between members and clients. */
    private static final Map<String, Integer> ALLOWED = Map.ofEntries(
            // Texts of the operating system and of libraries, which give no code.
            Map.entry("Console.java", 1),
            Map.entry("DiskFailures.java", 2),
            Map.entry("Main.java", 1),
            Map.entry("Surveyor.java", 1),
            Map.entry("Failure.java", 2),
            Map.entry("ServerReader.java", 1),
            Map.entry("TlsFailures.java", 1),
            Map.entry("ConfigReload.java", 1),
            Map.entry("ReportJson.java", 1),
            // Checks that compare Stele's answers with etcd's, or read the logs of servers that they have started.
            Map.entry("ComparedResponse.java", 1),
            Map.entry("KnownDifferences.java", 5),
            Map.entry("ServerProcess.java", 2),
            Map.entry("RejoinRun.java", 1),
            Map.entry("StoreChurn.java", 1),
            // Whether the same line has been logged before.
            Map.entry("TokenDiscovery.java", 2),
            Map.entry("WatchedFiles.java", 1),
            // Data, tokens and formats that only look like a phrase.
            Map.entry("UserCommands.java", 1),
            Map.entry("CompletionChoices.java", 1),
            Map.entry("FencingRun.java", 2),
            Map.entry("PhaseResult.java", 2),
            Map.entry("WorkloadText.java", 1),
            Map.entry("Sandbox.java", 1),
            Map.entry("Secrets.java", 1),
            Map.entry("AeronPeerLink.java", 1),
            Map.entry("Pem.java", 2));

    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
    private static final String PHRASE = "\"[^\"\\n]*[A-Za-z]:? [A-Za-z][^\"\\n]*\"";
    private static final String MESSAGE = "get(?:Localized)?Message\\(\\)|getDescription\\(\\)|\\bmessage\\(failure\\)"
            + "|ApiError\\.\\w+\\.text\\(|(?:error|refusal|failure|end)\\.text\\(\\)";
    private static final Pattern SOURCE = Pattern.compile(PHRASE + "|" + MESSAGE);
    private static final Pattern VARIABLE = Pattern.compile("(?:String|Pattern|<String>) (\\w+) =([^;]*);");
    private static final Pattern CALL =
            Pattern.compile("[.:](?:contains|startsWith|endsWith|equals|equalsIgnoreCase|matches|matcher)\\(");

    @Test
    void shouldDecideByTextsInOnePlaceOnly() throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        for (Path file : mainSources()) {
            List<String> comparisons = comparisons(Files.readString(file));
            if (!comparisons.isEmpty()) {
                found.computeIfAbsent(file.getFileName().toString(), name -> new ArrayList<>())
                        .addAll(comparisons);
            }
        }
        assertFalse(found.remove(THE_PLACE).isEmpty());
        found.entrySet().removeIf(file -> file.getValue().size() <= ALLOWED.getOrDefault(file.getKey(), 0));

        assertEquals(Map.of(), found, "decide by a code or a type; " + THE_PLACE + " knows the texts that have none");
    }

    @Test
    void shouldFindTheComparisonsOfEarlierReleases() {
        for (String source : List.of(
                "String.valueOf(e.getMessage()).contains(WORDS)",
                "!e.getMessage()\n    .startsWith(prefix)",
                "String STALL = \"stele: cannot apply\"; f(error -> error.startsWith(STALL));",
                "String reason = cause.getMessage(); boolean full = reason.contains(words);",
                "line.contains(\"No space left\")",
                "reason.startsWith(ApiError.INDEX_DROPPED.text())",
                "ApiError.UNHEALTHY.text().equals(text)")) {
            assertEquals(1, comparisons(source).size(), source);
        }
        assertEquals(List.of(), comparisons("LOG.warn(\"it has failed: {}\", e.getMessage()); name.equals(\"lock\");"));
    }

    /** The simulator is a test, and checks etcd's texts on purpose. */
    private static List<Path> mainSources() throws IOException {
        List<Path> all = new ArrayList<>();
        for (MatchResult module : MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .toList()) {
            Path sources = ROOT.resolve(module.group(1)).resolve("src/main/java");
            if (Files.isDirectory(sources) && !module.group(1).startsWith("system-tests")) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(Files::isRegularFile).forEach(all::add);
                }
            }
        }
        return all;
    }

    private static List<String> comparisons(String source) {
        Set<String> texts = VARIABLE.matcher(source)
                .results()
                .filter(variable -> SOURCE.matcher(variable.group(2)).find())
                .map(variable -> variable.group(1))
                .collect(Collectors.toSet());
        List<String> found = new ArrayList<>();
        for (MatchResult call : CALL.matcher(source).results().toList()) {
            String receiver = source.substring(receiverStart(source, call.start()), call.start());
            String argument = source.substring(call.end(), closing(source, call.end()));
            if (Stream.of(receiver, argument)
                    .anyMatch(side ->
                            texts.contains(side.strip()) || SOURCE.matcher(side).find())) {
                found.add((receiver + call.group() + argument + ")").replaceAll("\\s+", " "));
            }
        }
        return found;
    }

    /** Goes back over a chain of names and calls. */
    private static int receiverStart(String source, int end) {
        int depth = 0;
        int start = end;
        for (; start > 0; start--) {
            char before = source.charAt(start - 1);
            depth += before == ')' ? 1 : before == '(' ? -1 : 0;
            boolean isWrap = Character.isWhitespace(before)
                    && source.substring(start, end + 1).strip().startsWith(".");
            boolean isPart = Character.isJavaIdentifierPart(before) || before == '.' || before == '(' || isWrap;
            if (depth < 0 || (depth == 0 && !isPart)) {
                break;
            }
        }
        return start;
    }

    private static int closing(String source, int from) {
        int depth = 0;
        int end = from;
        for (; end < source.length() && source.charAt(end) != ';'; end++) {
            depth += source.charAt(end) == '(' ? 1 : source.charAt(end) == ')' ? -1 : 0;
            if (depth < 0) {
                break;
            }
        }
        return end;
    }
}
