package io.stele.backup.s3;

import io.stele.protocol.HostAndPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a backup lies in object storage.
 *
 * @param prefix empty, or ends with a slash
 * @param endpoint null for AWS, or for the endpoint in the client library's own settings
 */
public record S3Location(String bucket, String prefix, URI endpoint) {
    private static final Pattern URL = Pattern.compile("(?i:s3)://([A-Za-z0-9][A-Za-z0-9._-]{1,254})(?:/(.*))?");
    private static final Pattern BAD_PREFIX = Pattern.compile("(^|/)\\.{0,2}/|[?#\\p{Cntrl}]");

    /** Throws {@link IllegalArgumentException}. The message omits the input, which might hold a credential. */
    public static S3Location parse(String url, String endpoint) {
        Matcher match = URL.matcher(url);
        if (!match.matches()) {
            throw new IllegalArgumentException("--backup-dir must be a directory or s3://BUCKET/PREFIX");
        }
        String path = match.group(2) == null ? "" : match.group(2);
        String prefix = path.isEmpty() || path.endsWith("/") ? path : path + "/";
        if (BAD_PREFIX.matcher(prefix).find()) {
            throw new IllegalArgumentException(
                    "the prefix in --backup-dir must not contain '//', '.' or '..' as a part, '?' or '#'");
        }
        return new S3Location(match.group(1), prefix, endpoint == null ? null : parseEndpoint(endpoint));
    }

    private static URI parseEndpoint(String text) {
        String problem = "--backup-s3-endpoint must have the form https://HOST[:PORT] or http://HOST[:PORT]";
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(problem + ": " + e.getReason());
        }
        boolean isHttp = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
        if (!isHttp || HostAndPort.of(uri) == null || uri.getUserInfo() != null || uri.getQuery() != null) {
            throw new IllegalArgumentException(problem);
        }
        return uri;
    }

    String key(String path) {
        return prefix + path;
    }

    String describe(String path) {
        return "s3://" + bucket + "/" + key(path);
    }
}
