package io.stele.server.cli;

import io.stele.protocol.snapshot.SnapshotException;
import io.stele.server.host.FileAccess;
import io.stele.server.host.Impersonation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiFunction;

/** Creates a command's result, and the scratch files beside it, as the account of their directory. */
final class OutputFile {
    private OutputFile() {}

    static <T> T create(Path output, FileAccess.Use<T> writer) throws IOException {
        return FileAccess.use(
                output.resolveSibling(""),
                directory ->
                        writer.on(output.getFileName() == null ? output : directory.resolve(output.getFileName())));
    }

    /** {@code conversion} takes the input and the output. The output's account need not be able to read the input. */
    static <T> T convert(Path input, Path output, BiFunction<Path, Path, T> conversion) throws IOException {
        try (FileAccess source = FileAccess.toTarget(input)) {
            if (!source.exists() && source.account().isOther()) {
                throw new SnapshotException(input + " is not a file");
            }
            return create(output, target -> {
                Impersonation.keepReading();
                return source.naming(() -> conversion.apply(source.pathForRoot(), target));
            });
        }
    }
}
