package io.stele.admin.files;

import io.stele.protocol.snapshot.SnapshotException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiFunction;
import org.agrona.CloseHelper;

/** Creates a command's result, and the scratch files beside it, as the account of their directory. */
public final class OutputFile {
    private OutputFile() {}

    public static <T> T create(Path output, FileAccess.Use<T> writer) throws IOException {
        return FileAccess.use(
                output.resolveSibling(""),
                directory ->
                        writer.on(output.getFileName() == null ? output : directory.resolve(output.getFileName())));
    }

    /**
     * Root opens the input, so the output's account need not be able to read it. {@code conversion} takes the open
     * input and the output.
     */
    public static <I extends AutoCloseable, T> T convert(
            Path input, Path output, FileAccess.Use<I> opener, BiFunction<I, Path, T> conversion) throws IOException {
        try (FileAccess source = FileAccess.toTarget(input)) {
            if (!source.exists() && source.account().isOther()) {
                throw new SnapshotException(input + " is not a file");
            }
            return source.naming(() -> {
                I opened = opener.on(source.pathForRoot());
                try {
                    return create(output, target -> conversion.apply(opened, target));
                } finally {
                    CloseHelper.close(opened);
                }
            });
        }
    }
}
