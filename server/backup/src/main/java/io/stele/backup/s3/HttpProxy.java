package io.stele.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.backup.RefusedException;
import io.stele.protocol.HostAndPort;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A proxy from {@code HTTPS_PROXY} or {@code HTTP_PROXY}. The library reads only the second, takes {@code NO_PROXY} for
 * patterns of its own, and cannot log in for a tunnel.
 */
final class HttpProxy extends Authenticator {
    /** The JDK refuses to send a password for a tunnel unless this property allows it. */
    private static final String TUNNEL_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

    private static final Pattern URL = Pattern.compile(
            "(?:(?i:http)://)?+(?:([^:]*)(?::(?!//)(.*))?@)?([\\w.-]+|\\[[0-9A-Fa-f:.]+])(?::(\\d{1,5}))?/?");
    private static final Pattern IPV4_RANGE = Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3}){3})/(\\d|[12]\\d|3[0-2])");
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int PORT_MAX = 65_535;

    private final Proxy proxy;
    private final String user;
    private final String password;

    /** The message of a refusal omits the value, which may hold a password. */
    HttpProxy(String variable, String url) throws RefusedException {
        Matcher match = URL.matcher(url.strip());
        int port = !match.matches() ? -1 : match.group(4) == null ? HTTP_PORT : Integer.parseInt(match.group(4));
        if (port < 0 || port > PORT_MAX) {
            throw new RefusedException(variable
                    + " must have the form http://HOST:PORT, with USER:PASSWORD@ before the host if it needs a login");
        }
        proxy = new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(match.group(3), port));
        user = match.group(1) == null ? null : decoded(match.group(1));
        password = match.group(2) == null ? "" : decoded(match.group(2));
        if (user != null && System.getProperty(TUNNEL_SCHEMES) == null) {
            System.setProperty(TUNNEL_SCHEMES, "");
        }
    }

    /** The variable that names the proxy for a request, or null. As in 0.4.0, the one for HTTP also serves HTTPS. */
    static String variableFor(URI target, Map<String, String> environment) {
        boolean isTls = target.getScheme().equals("https");
        String exceptions = firstSet(environment, List.of("no_proxy", "NO_PROXY"));
        HostAndPort named = HostAndPort.of(target);
        int port = named.port() >= 0 ? named.port() : isTls ? HTTPS_PORT : HTTP_PORT;
        String host = Objects.requireNonNullElse(target.getHost(), named.host()).toLowerCase(Locale.ROOT);
        if (exceptions != null) {
            for (String entry :
                    environment.get(exceptions).toLowerCase(Locale.ROOT).split("[,\\s|]+", -1)) {
                if (covers(entry, host, port)) {
                    return null;
                }
            }
        }
        List<String> variables = List.of("https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY");
        return firstSet(environment, variables.subList(isTls ? 0 : 2, variables.size()));
    }

    HttpURLConnection open(URI target) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(proxy);
        if (user != null && target.getScheme().equals("https")) {
            connection.setAuthenticator(this); // a header would go through the tunnel, to the store
        } else if (user != null) {
            String login = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
            connection.setRequestProperty("Proxy-Authorization", "Basic " + login);
        }
        return connection;
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
        return getRequestorType() == RequestorType.PROXY
                ? new PasswordAuthentication(user, password.toCharArray())
                : null;
    }

    private static String firstSet(Map<String, String> environment, List<String> variables) {
        return variables.stream()
                .filter(name -> !environment.getOrDefault(name, "").isBlank())
                .findFirst()
                .orElse(null);
    }

    /** An entry is {@code *}, an IPv4 range, or a host or domain with an optional port. */
    private static boolean covers(String entry, String host, int port) {
        Matcher range = IPV4_RANGE.matcher(entry);
        if (range.matches()) {
            int shift = Integer.SIZE - Integer.parseInt(range.group(2));
            return IPV4_RANGE.matcher(host + "/0").matches() && ipv4(host) >> shift == ipv4(range.group(1)) >> shift;
        }
        String name = entry.replaceFirst("^\\*?\\.", "").replaceFirst(":" + port + "$", "");
        return entry.equals("*")
                || (!name.isEmpty()
                        && (host.equals(name) || host.equals("[" + name + "]") || host.endsWith("." + name)));
    }

    private static long ipv4(String address) {
        return Arrays.stream(address.split("\\.", -1))
                .mapToLong(Long::parseLong)
                .reduce(0, (high, low) -> high << 8 | low);
    }

    /** Only percent escapes: a plus sign and a lone percent sign stand for themselves. */
    private static String decoded(String text) {
        return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    }
}
