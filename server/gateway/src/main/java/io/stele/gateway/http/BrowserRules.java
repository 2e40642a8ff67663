package io.stele.gateway.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import io.stele.transport.client.HttpAccess;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes the requests that another site's page has made a browser send. It relies on what no script can change:
 *
 * <ul>
 *   <li>A browser sends {@code Origin} with every request but a GET or HEAD whose response stays hidden or goes to a
 *       page of the same origin.
 *   <li>It sends {@code Sec-Fetch-Site} only to https URLs and to loopback names and addresses.
 *   <li>It sends a custom header to another origin only after a preflight request, which these rules refuse.
 * </ul>
 */
final class BrowserRules {
    private static final String FETCH_SITE = "sec-fetch-site";

    /** The scripts of {@code /ui} set it, for a plaintext proxy that rewrites the Host header. */
    private static final String OWN_PAGE = "stele-page";

    private static final String FORWARDED_HOST = "x-forwarded-host";
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "x-forwarded-for", FORWARDED_HOST, "x-forwarded-proto");

    private final HttpAccess access;
    private final Set<String> advertisedOrigins;
    private final Set<String> configuredHosts;
    private final boolean advertisesOnlyLoopback;

    BrowserRules(HttpAccess access, List<String> advertisedUrls) {
        this.access = access;
        advertisedOrigins = advertisedUrls.stream().map(BrowserRules::lowerCase).collect(Collectors.toSet());
        configuredHosts = Stream.concat(advertisedUrls.stream(), access.origins().stream())
                .map(url -> lowerCase(host(authority(url))))
                .collect(Collectors.toSet());
        advertisesOnlyLoopback = !advertisedUrls.isEmpty()
                && advertisedUrls.stream().allMatch(url -> isLoopback(lowerCase(host(authority(url)))));
    }

    /** Such a member is reached at a loopback address even if it listens elsewhere, as behind a container's port. */
    boolean advertisesOnlyLoopback() {
        return advertisesOnlyLoopback;
    }

    private static boolean isLoopback(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null ? host.equals("localhost") : address.isLoopbackAddress();
    }

    /** Whether the request comes from a page that is neither the member's own nor allowed by {@code --cors}. */
    boolean isFromForeignPage(HttpRequest request) {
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
        // The scheme may differ behind a proxy that terminates TLS.
        return origin != null
                && !headers.contains(OWN_PAGE)
                && !headers.contains(HttpHeaderNames.HOST, authority(origin), true)
                && !headers.containsValue(FORWARDED_HOST, authority(origin), true);
    }

    /** Whether a plaintext request may come from a site that has pointed its own name at this address. */
    boolean mayBeRebound(HttpRequest request, String path, int port) {
        HttpHeaders headers = request.headers();
        return !isKnown(lowerCase(host(headers.get(HttpHeaderNames.HOST, ""))))
                && mayBeBrowser(request, path)
                && !isProxied(headers, port);
    }

    private boolean isKnown(String host) {
        return host.isEmpty()
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host)
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || configuredHosts.contains(host);
    }

    /** A script can change its browser's languages, and sometimes the user agent, but can remove neither header. */
    private static boolean mayBeBrowser(HttpRequest request, String path) {
        HttpHeaders headers = request.headers();
        if (headers.contains(HttpHeaderNames.ORIGIN)) {
            return true;
        }
        boolean isGet =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        boolean isMozilla = headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/");
        return isGet
                && (path.startsWith("/ui")
                        || headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
                        || (isMozilla && path.startsWith("/v2")));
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
        return !headers.get(HttpHeaderNames.HOST, "").endsWith(":" + port)
                && (origin.startsWith("https:") || PROXY_HEADERS.stream().anyMatch(headers::contains));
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
