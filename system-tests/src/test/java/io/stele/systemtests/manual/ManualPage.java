package io.stele.systemtests.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Markdown page of the repository. */
record ManualPage(String name, String text) {
    private static final Path ROOT = Path.of("..");
    private static final Pattern FENCED = Pattern.compile("(?ms)^( *)```([^\n]*)\n(.*?)^ *```$");

    /** A fenced block, with the numbers of the lines that hold its two fences. */
    record Block(String language, String text, int firstLine, int lastLine) {}

    static List<ManualPage> all() throws IOException {
        List<ManualPage> pages = new ArrayList<>();
        collect(ROOT, pages);
        return pages;
    }

    private static void collect(Path directory, List<ManualPage> pages) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".md")) {
                    pages.add(new ManualPage(ROOT.relativize(file).toString(), Files.readString(file)));
                } else if (Files.isDirectory(file) && !name.matches("target|src|\\..*|.*\\.data")) {
                    collect(file, pages);
                }
            }
        }
    }

    List<Block> blocks() {
        return FENCED.matcher(text)
                .results()
                .map(match -> new Block(
                        match.group(2),
                        match.group(3).indent(-match.group(1).length()),
                        lineAt(match.start()),
                        lineAt(match.end())))
                .toList();
    }

    List<Block> blocks(String language) {
        return blocks().stream()
                .filter(block -> block.language().equals(language))
                .toList();
    }

    /** The text outside the blocks. */
    String prose() {
        return FENCED.matcher(text).replaceAll("");
    }

    private int lineAt(int offset) {
        return 1 + (int) text.chars().limit(offset).filter(c -> c == '\n').count();
    }

    @Override
    public String toString() {
        return name;
    }
}
