package io.stele.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.HostAndPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A URL to listen on or to advertise: {@code http://host:port}, {@code https://host:port}, {@code unix://path} or
 * {@code unixs://path}.
 *
 * @param host name or address, IPv6 without brackets; the path of a Unix domain socket
 * @param port 0 takes a free one
 * @param scheme the kind of socket, and whether it uses TLS
 */
public record ListenUrl(String host, int port, Scheme scheme) {
    private static final int UNIX_PATH_BYTES_MAX = 106;

    /** The URL schemes that etcd accepts. */
    public enum Scheme {
        HTTP,
        HTTPS,
        UNIX,
        UNIXS
    }

    /** An {@code http://} URL. */
    public ListenUrl(String host, int port) {
        this(host, port, Scheme.HTTP);
    }

    public static ListenUrl parse(String flag, String text) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw new ConfigException(flag + ": '" + text + "' is not a URL of the form http://host:port");
        }
        boolean isTls = "https".equalsIgnoreCase(uri.getScheme());
        if (!isTls && !"http".equalsIgnoreCase(uri.getScheme())) {
            throw new ConfigException(flag + ": '" + text + "' must start with http:// or https://");
        }
        HostAndPort named = HostAndPort.of(uri);
        if (named == null || named.port() < 0) {
            throw new ConfigException(
                    flag + ": '" + text + "' must name a host and a port, as in http://127.0.0.1:2379");
        }
        if (uri.getPath() != null && !uri.getPath().isEmpty()) {
            throw new ConfigException(flag + ": '" + text + "' must not contain a path");
        }
        return new ListenUrl(named.host(), named.port(), isTls ? Scheme.HTTPS : Scheme.HTTP);
    }

    /** Parses a comma-separated list. */
    public static List<ListenUrl> parseList(String flag, String text) {
        return Stream.of(text.split(",", -1))
                .map(part -> parse(flag, part.trim()))
                .distinct()
                .toList();
    }

    /** Parses a comma-separated list that may also name Unix domain sockets, by absolute or relative path. */
    public static List<ListenUrl> parseClientList(String flag, String text) {
        return Stream.of(text.split(",", -1))
                .map(String::trim)
                .map(part -> part.startsWith("unix:") || part.startsWith("unixs:")
                        ? parseUnix(flag, part)
                        : parse(flag, part))
                .distinct()
                .toList();
    }

    private static ListenUrl parseUnix(String flag, String text) {
        String path = text.replaceFirst("^unixs?:(//)?", "");
        if (path.isEmpty() || path.getBytes(UTF_8).length > UNIX_PATH_BYTES_MAX) {
            throw new ConfigException(
                    flag + ": '" + text + "' must name a socket path of 1 to " + UNIX_PATH_BYTES_MAX + " bytes");
        }
        return new ListenUrl(path, 0, text.startsWith("unixs:") ? Scheme.UNIXS : Scheme.UNIX);
    }

    public boolean isTls() {
        return scheme == Scheme.HTTPS || scheme == Scheme.UNIXS;
    }

    public boolean isUnix() {
        return scheme == Scheme.UNIX || scheme == Scheme.UNIXS;
    }

    /** Whether only this machine can connect. Resolves a host name. */
    public boolean isLoopback() {
        if (isUnix()) {
            return true;
        }
        InetAddress resolved = address().getAddress();
        return resolved != null && resolved.isLoopbackAddress();
    }

    public ListenUrl withPort(int value) {
        return new ListenUrl(host, value, scheme);
    }

    /** The address to bind, of either kind. */
    public SocketAddress socketAddress() {
        return isUnix() ? UnixDomainSocketAddress.of(host) : address();
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
        String prefix = scheme.name().toLowerCase(Locale.ROOT) + "://";
        return isUnix() ? prefix + host : prefix + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    /** Written out, because linking the generated methods of a process's first record delays the start. */
    @Override
    public boolean equals(Object other) {
        return other instanceof ListenUrl url
                && Objects.equals(host, url.host)
                && port == url.port
                && scheme == url.scheme;
    }

    @Override
    public int hashCode() {
        return Objects.hash(host, port, scheme);
    }
}
