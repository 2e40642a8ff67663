package io.stele.gateway.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import io.stele.transport.server.port.HttpAccess;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes the requests that another site's page has made a browser send. It relies on what no script can change:
 *
 * <ul>
 *   <li>A browser sends {@code Origin} with every request but a GET or HEAD whose response stays hidden or goes to a
 *       page of the same origin.
 *   <li>It sends {@code Sec-Fetch-*} headers only to https URLs and to loopback names and addresses.
 *   <li>It sends a custom header to another origin only after a preflight request, which these rules refuse.
 * </ul>
 */
final class BrowserRules {
    private static final String FETCH_SITE = "sec-fetch-site";
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /** They tell a page nothing of value, and monitors of all kinds get them. */
    private static final Pattern PROBES = Pattern.compile("/(health|version|(livez|readyz)(/.*)?)");

    /** The scripts of {@code /ui} set it, for a plaintext proxy that rewrites the Host header. */
    private static final String OWN_PAGE = "stele-page";

    private static final String FORWARDED_HOST = "x-forwarded-host";
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "x-forwarded-for", FORWARDED_HOST, "x-forwarded-proto", "x-real-ip");

    private final HttpAccess access;
    private final Set<String> advertisedOrigins;
    private final Set<String> configuredHosts;

    BrowserRules(HttpAccess access, List<String> advertisedUrls) {
        this.access = access;
        advertisedOrigins = advertisedUrls.stream().map(BrowserRules::lowerCase).collect(Collectors.toSet());
        configuredHosts = Stream.concat(advertisedUrls.stream(), access.origins().stream())
                .map(url -> name(authority(url)))
                .collect(Collectors.toSet());
    }

    /** Whether the request comes from a page that is neither the member's own nor allowed by {@code --cors}. */
    boolean isFromForeignPage(HttpRequest request, int port) {
        HttpHeaders headers = request.headers();
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        if (access.allowedOrigin(origin) != null || (origin != null && advertisedOrigins.contains(origin))) {
            return false;
        }
        String site = headers.get(FETCH_SITE);
        if (site != null) {
            boolean followsLink =
                    request.method().equals(HttpMethod.GET) && headers.contains("sec-fetch-dest", "document", false);
            return !site.equals("same-origin") && !site.equals("none") && !followsLink;
        }
        return origin != null
                && !headers.contains(OWN_PAGE)
                && Stream.concat(
                                headers.getAll(HttpHeaderNames.HOST).stream(),
                                headers.getAll(FORWARDED_HOST).stream().flatMap(list -> Stream.of(list.split(",", -1))))
                        .noneMatch(host -> isHostOf(origin, host.strip(), headers, port));
    }

    /**
     * The scheme may differ behind a proxy that terminates TLS. A proxy may also drop the port, as nginx does with
     * {@code $host}. A browser itself leaves out only a default port.
     */
    private static boolean isHostOf(String origin, String host, HttpHeaders headers, int listenerPort) {
        if (!name(host).equals(name(authority(origin)))) {
            return false;
        }
        String wanted = port(authority(origin));
        String given = port(host);
        if (given.equals(wanted)) {
            return true;
        }
        String full =
                wanted.isEmpty() ? Integer.toString(origin.startsWith("https:") ? HTTPS_PORT : HTTP_PORT) : wanted;
        if (!given.isEmpty()) {
            return given.equals(full);
        }
        boolean isDropped = listenerPort != HTTP_PORT && listenerPort != HTTPS_PORT;
        return headers.get("x-forwarded-port", isDropped ? full : "").equals(full);
    }

    /** Whether a plaintext request may come from a site that has pointed its own name at this address. */
    boolean mayBeRebound(HttpRequest request, String path, int port) {
        HttpHeaders headers = request.headers();
        String host = headers.get(HttpHeaderNames.HOST, "");
        String origin = headers.get(HttpHeaderNames.ORIGIN, "");
        // Rebinding makes a page's own origin lead here. The rule for foreign pages judges all other requests.
        boolean isCrossOrigin = origin.startsWith("http") && !authority(origin).equalsIgnoreCase(host);
        return !isKnown(name(host)) && !isCrossOrigin && mayBeBrowser(request, path) && !isProxied(headers, port);
    }

    private boolean isKnown(String host) {
        return host.isEmpty()
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host)
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || configuredHosts.contains(host);
    }

    /**
     * A script can change its browser's languages, and sometimes the user agent, but can remove neither header. It can
     * change no header of a WebSocket, for which many libraries send {@code Origin} too.
     */
    private static boolean mayBeBrowser(HttpRequest request, String path) {
        HttpHeaders headers = request.headers();
        String agent = headers.get(HttpHeaderNames.USER_AGENT, "");
        boolean isMozilla = agent.startsWith("Mozilla/") && !agent.contains("PowerShell/");
        boolean hasLanguages = headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE);
        if (headers.contains(HttpHeaderNames.ORIGIN)) {
            return !headers.contains(HttpHeaderNames.UPGRADE, "websocket", true) || isMozilla || hasLanguages;
        }
        boolean isGet =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        return isGet
                && !headers.contains("sec-fetch-mode") // Node.js sends it, and languages, to every URL
                && !PROBES.matcher(path).matches()
                && (path.startsWith("/ui") || hasLanguages || (isMozilla && path.startsWith("/v2")));
    }

    /**
     * Whether a proxy has kept the browser's Host header. Either the browser has used https, or another port than
     * this listener's. A proxy's header alone proves nothing, because a script can add it to a request of its own
     * origin.
     */
    private static boolean isProxied(HttpHeaders headers, int port) {
        String origin = headers.get(HttpHeaderNames.ORIGIN, "");
        if (headers.contains(FETCH_SITE) && !origin.startsWith("http:")) {
            return true;
        }
        String used = port(headers.get(HttpHeaderNames.HOST, ""));
        boolean isOwnPort = used.isEmpty() ? port == HTTP_PORT : used.equals(Integer.toString(port));
        boolean hasProxyHeader = PROXY_HEADERS.stream().anyMatch(headers::contains);
        if (origin.startsWith("https:")) {
            // Such a page reaches a plaintext port itself only by submitting a form, which can set no header.
            return !isOwnPort
                    || hasProxyHeader
                    || headers.contains(OWN_PAGE)
                    || headers.contains(HttpHeaderNames.UPGRADE, "websocket", true);
        }
        return !isOwnPort && hasProxyHeader;
    }

    /** Empty if the authority has none. */
    private static String port(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(colon + 1) : "";
    }

    /** In lower case, and without the brackets of an IPv6 address. */
    private static String name(String authority) {
        return lowerCase(host(port(authority).isEmpty() ? authority + ":" : authority));
    }

    /** The host and port of a URL that has no path. */
    private static String authority(String url) {
        int separator = url.indexOf("://");
        return separator < 0 ? url : url.substring(separator + "://".length());
    }

    /** Strips the port from a Host header. A malformed header is returned unchanged. */
    static String host(String header) {
        int colon = header.lastIndexOf(':');
        if (header.startsWith("[")) {
            int end = header.indexOf(']');
            return end > 0 && colon == end + 1 ? header.substring(1, end) : header;
        }
        return colon >= 0 && header.indexOf(':') == colon ? header.substring(0, colon) : header;
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
