package io.stele.simulator;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Begins a search with the seed at which it last ended. That changes only the order of the seeds, so an outdated or
 * missing entry costs only time. The simulator's README says how to renew the entries.
 */
public final class KnownSeeds {
    private static final Path FOUND = Path.of("target/found-seeds.txt");
    private static final KnownSeeds RECORDED = new KnownSeeds(Path.of("src/test/known-seeds.txt"), FOUND);

    private final Map<String, Long> known;
    private final Path found;

    /** Each line of both files is a search's name, an equals sign and a seed. */
    KnownSeeds(Path known, Path found) {
        try (Stream<String> lines = Files.lines(known)) {
            this.known = lines.map(line -> line.split("=", 2))
                    .collect(Collectors.toMap(parts -> parts[0], parts -> Long.parseLong(parts[1])));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.found = found;
    }

    /** Whether one of the seeds, which must ascend, ends the search of that name. */
    public static boolean anyMatch(String name, LongStream seeds, LongPredicate endsSearch) {
        return RECORDED.search(name, seeds, endsSearch);
    }

    boolean search(String name, LongStream seeds, LongPredicate endsSearch) {
        long knownSeed = known.getOrDefault(name, Long.MIN_VALUE);
        PrimitiveIterator.OfLong rest = seeds.iterator();
        List<Long> first = new ArrayList<>();
        for (long seed = Long.MIN_VALUE; seed < knownSeed && rest.hasNext(); ) {
            seed = rest.nextLong();
            first.add(seed == knownSeed ? 0 : first.size(), seed);
        }
        OptionalLong last =
                first.stream().mapToLong(seed -> seed).filter(endsSearch).findFirst();
        while (last.isEmpty() && rest.hasNext()) {
            last = LongStream.of(rest.nextLong()).filter(endsSearch).findFirst();
        }
        if (last.isPresent() && last.getAsLong() != knownSeed) {
            try {
                Files.writeString(found, name + "=" + last.getAsLong() + "\n", CREATE, APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return last.isPresent();
    }
}
