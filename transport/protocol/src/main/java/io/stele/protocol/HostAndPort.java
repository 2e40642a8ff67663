package io.stele.protocol;

import java.net.URI;

/**
 * The host and port of a URL. {@link URI} rejects host names with an underscore, which containers often have.
 *
 * @param host a name or an address; IPv6 without brackets
 * @param port -1 if the URL has none
 */
public record HostAndPort(String host, int port) {
    private static final int PORT_DIGITS_MAX = 5;
    private static final int PORT_MAX = 65_535;

    /** Returns null if the URL has no valid host. */
    public static HostAndPort of(URI url) {
        String host = url.getHost();
        if (host != null) {
            boolean isBracketed = host.startsWith("[") && host.endsWith("]");
            String address = isBracketed ? host.substring(1, host.length() - 1) : host;
            return url.getPort() > PORT_MAX ? null : new HostAndPort(address, url.getPort());
        }
        String authority = url.getRawAuthority() == null ? "" : url.getRawAuthority();
        int colon = authority.lastIndexOf(':');
        String name = colon < 0 ? authority : authority.substring(0, colon);
        int port = colon < 0 ? -1 : port(authority.substring(colon + 1));
        boolean isPort = colon < 0 || (port >= 0 && port <= PORT_MAX);
        return isName(name) && isPort ? new HostAndPort(name, port) : null;
    }

    private static int port(String digits) {
        boolean isNumber = !digits.isEmpty() && digits.length() <= PORT_DIGITS_MAX;
        for (int i = 0; i < digits.length(); i++) {
            isNumber &= isDigit(digits.charAt(i));
        }
        return isNumber ? Integer.parseInt(digits) : -1;
    }

    /** Labels of letters, digits, underscores and inner hyphens. Digits alone are a malformed IP address. */
    private static boolean isName(String host) {
        boolean isNumber = true;
        char before = '.';
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            boolean isInner = c == '-' || c == '.';
            if (isInner ? before == '.' || (c == '.' && before == '-') : !isDigit(c) && !isLetter(c)) {
                return false;
            }
            isNumber &= c == '.' || isDigit(c);
            before = c;
        }
        return !isNumber && before != '-';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
    }
}
