package io.stele.gateway.fuzz;

import io.stele.gateway.PortFuzzTarget;
import io.stele.gateway.http.JsonFuzzTarget;
import io.stele.transport.peer.DatagramFuzzTarget;
import io.stele.transport.peer.KeyExchangeFuzzTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Jazzer's entry points, for {@code system-tests/scripts/fuzz}. */
public final class Fuzzer {
    static final List<String> NAMES =
            List.of("native", "grpc", "http", "websocket", "json", "key-exchange", "datagram");

    private static final int LONG_SEED_LENGTH = 20_000;

    private static FuzzTarget target;
    private static Path closedMarker;

    private Fuzzer() {}

    static FuzzTarget open(String name, Path directory) {
        return switch (name) {
            case "json" -> new JsonFuzzTarget();
            case "key-exchange" -> new KeyExchangeFuzzTarget();
            case "datagram" -> new DatagramFuzzTarget();
            default -> new PortFuzzTarget(PortFuzzTarget.Protocol.valueOf(name.toUpperCase(Locale.ROOT)), directory);
        };
    }

    /** Takes the target's name and a directory, in which it fills {@code corpus} with the seeds. */
    public static void fuzzerInitialize(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[1]);
        target = open(arguments[0], directory);
        closedMarker = directory.resolve("closed");
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(directory.resolve("corpus").resolve("seed-" + i), seeds.get(i));
        }
        Files.write(directory.resolve("corpus").resolve("long-seed"), repeat(seeds.get(0)));
    }

    /** libFuzzer's inputs stay near the length of the longest seed, and Jazzer overrides the flag that lifts this. */
    private static byte[] repeat(byte[] seed) {
        byte[] repeated = new byte[LONG_SEED_LENGTH];
        for (int i = 0; i < repeated.length; i++) {
            repeated[i] = seed[i % seed.length];
        }
        return repeated;
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        target.accept(input);
    }

    /** Runs the final assertions, and tells the script that they hold. */
    @SuppressWarnings("CatchAndPrintStackTrace") // the script's log is standard error
    public static void fuzzerTearDown() {
        try {
            target.close();
            Files.createFile(closedMarker);
        } catch (IOException | RuntimeException | AssertionError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1); // Jazzer would call System.exit in this shutdown hook, which never returns
        }
    }
}
