package io.stele.backup.destination;

import io.stele.backup.s3.S3Location;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * How a backup is stored. The constructor throws {@link IllegalArgumentException}.
 *
 * @param s3Url {@code s3://BUCKET/PREFIX}; null for a directory
 * @param s3Endpoint the URL of another vendor's service; null for AWS
 * @param keyFile the keys that encrypt it; null for none
 * @param isCompressed whether new files are compressed
 * @param allowsUnencrypted whether a member without a key file may write beside encrypted series
 */
public record BackupStorage(
        String s3Url, String s3Endpoint, Path keyFile, boolean isCompressed, boolean allowsUnencrypted) {
    /** Plain files in a directory. */
    public static final BackupStorage PLAIN = new BackupStorage(null, null, null, false);

    private static final Pattern URL = Pattern.compile("(?s)[A-Za-z][A-Za-z0-9+.-]*://.*|(?i:s3):/.*");

    public BackupStorage {
        if (s3Url != null) {
            S3Location.parse(s3Url, s3Endpoint);
        } else if (s3Endpoint != null) {
            throw new IllegalArgumentException("--backup-s3-endpoint needs --backup-dir s3://BUCKET/PREFIX");
        }
    }

    /** Never writes plain text beside encrypted series. */
    public BackupStorage(String s3Url, String s3Endpoint, Path keyFile, boolean isCompressed) {
        this(s3Url, s3Endpoint, keyFile, isCompressed, false);
    }

    /** Whether a destination is meant as a URL and not as a directory. */
    public static boolean isUrl(String destination) {
        return URL.matcher(destination).matches();
    }
}
