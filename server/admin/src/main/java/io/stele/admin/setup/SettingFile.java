package io.stele.admin.setup;

import io.stele.admin.host.JoinToken;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * A file that one of the cluster's settings reads. Members agree on its content, wherever each keeps it.
 *
 * @param name the same on all members, such as {@code backup-key-file} or {@code auth-token-priv-key}
 */
public record SettingFile(String name, Path path) {
    public static final int LENGTH_MAX = 16 * 1024 * 1024;

    private static final Pattern TOKEN_KEY = Pattern.compile("(?<=,)(pub-key|priv-key)=([^,]+)");

    public static List<SettingFile> in(String flag, String value) {
        List<SettingFile> files = new ArrayList<>();
        replace(flag, value, files::add);
        return files;
    }

    /** The value with another text in the place of each file. */
    public static String replace(String flag, String value, Function<SettingFile, Object> text) {
        if (flag.equals("auth-token")) {
            return TOKEN_KEY
                    .matcher(value)
                    .replaceAll(key -> Matcher.quoteReplacement(key.group(1) + "="
                            + text.apply(new SettingFile(flag + "-" + key.group(1), Path.of(key.group(2))))));
        }
        boolean isFile = flag.endsWith("-file")
                && !ClusterSettings.isDestination(flag)
                && !value.isEmpty()
                && !value.equals(ClusterSettings.HOST_CA);
        return isFile ? text.apply(new SettingFile(flag, Path.of(value))).toString() : value;
    }

    byte[] read() throws IOException {
        if (!Files.isRegularFile(path) || Files.size(path) > LENGTH_MAX) {
            throw new IOException(path + " is no file of at most " + LENGTH_MAX + " bytes");
        }
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(LENGTH_MAX);
        }
    }

    /** Empty if the file cannot be read. */
    public String digest() {
        try {
            return JoinToken.sha256(read());
        } catch (IOException e) {
            LoggerFactory.getLogger(SettingFile.class).debug("cannot read {}: {}", name, e.toString());
            return "";
        }
    }
}
