package io.stele.systemtests;

import io.stele.testkit.EmbeddedStele;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A single in-process member with small WAL segments. Closing it throws if the member has failed. */
public final class SmallNode {
    private SmallNode() {}

    /** With frequent checkpoints, and without a quota. */
    public static EmbeddedStele start(Path directory) {
        return start(directory, List.of("--checkpoint-bytes=1048576", "--quota-backend-bytes=-1", "--log-level=warn"));
    }

    /** With the server's defaults, except for these flags. */
    public static EmbeddedStele start(Path directory, List<String> flags) {
        Stream<String> own = Stream.of("--name=default", "--data-dir=" + directory);
        return EmbeddedStele.start(1, Stream.concat(own, flags.stream()).toArray(String[]::new));
    }

    /** Its host and port. */
    public static String address(EmbeddedStele node) {
        return URI.create(node.endpoints()).getAuthority();
    }
}
