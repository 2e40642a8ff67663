package io.stele.protocol;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The names, directories and URLs of a cluster on one machine, and the flags that start each member. */
public record ClusterLayout(Path directory, List<String> names, List<String> clientUrls, List<String> peerUrls) {
    /**
     * Members with consecutive numbers in their names, such as m0 and m1.
     *
     * @param ports the client ports, then the peer ports
     * @param host gives each member's address
     */
    public static ClusterLayout of(
            Path directory,
            int firstNumber,
            int[] ports,
            IntFunction<String> host,
            String clientScheme,
            String peerScheme) {
        int count = ports.length / 2;
        return new ClusterLayout(
                directory,
                list(count, i -> "m" + (firstNumber + i)),
                list(count, i -> clientScheme + "://" + host.apply(i) + ":" + ports[i]),
                list(count, i -> peerScheme + "://" + host.apply(i) + ":" + ports[count + i]));
    }

    /** Members on loopback with plaintext peers. Their clients need TLS if the flags configure it. */
    public static ClusterLayout loopback(Path directory, int[] ports, List<String> flags) {
        boolean isTls = flags.stream().anyMatch(flag -> flag.matches("--(cert-file|auto-tls).*"));
        return of(directory, 0, ports, member -> "127.0.0.1", isTls ? "https" : "http", "http");
    }

    private static List<String> list(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).toList();
    }

    public Path dataDirectory(int member) {
        return directory.resolve(names.get(member));
    }

    public String initialCluster() {
        return String.join(",", list(names.size(), i -> names.get(i) + "=" + peerUrls.get(i)));
    }

    /** The flags that make a member listen for its peers and find them. */
    public List<String> peerFlags(int member) {
        return List.of(
                "--listen-peer-urls=" + peerUrls.get(member),
                "--initial-advertise-peer-urls=" + peerUrls.get(member),
                "--initial-cluster=" + initialCluster());
    }

    /** A member's command line. A single member gets no peer flags. Later lists replace flags of the same name. */
    public List<String> arguments(int member, List<String> defaults, List<String> overrides) {
        List<String> all = new ArrayList<>(List.of(
                "--name=" + names.get(member),
                "--data-dir=" + dataDirectory(member),
                "--listen-client-urls=" + clientUrls.get(member)));
        for (List<String> flags :
                List.of(names.size() > 1 ? peerFlags(member) : List.<String>of(), defaults, overrides)) {
            flags.forEach(flag -> all.removeIf(earlier -> earlier.startsWith(flag.split("=", 2)[0] + "=")));
            all.addAll(flags);
        }
        return all;
    }
}
