package io.stele.transport.tls;

import io.netty.util.NetUtil;
import io.stele.transport.tls.GeneralName.Kind;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names that a CA may sign. As in Go, they bind subject alternative names only, never the subject or its CN. */
final class NameConstraints {
    static final String OID = "2.5.29.30";

    private static final int PERMITTED = 0xA0;
    private static final Pattern URI_HOST =
            Pattern.compile("(?:[^:/?#]+:)?//(?:[^/?#]*@)?([^/?#:\\[]+)(?::\\d*)?(?:[/?#].*)?");

    private final List<GeneralName> permitted = new ArrayList<>();
    private final List<GeneralName> excluded = new ArrayList<>();
    private boolean hasOtherKind;

    NameConstraints(X509Certificate ca) {
        for (Der subtrees : Der.sequence(ca, OID)) {
            for (Der subtree : subtrees.children()) {
                GeneralName base = GeneralName.of(subtree.child(0));
                if (base == null) {
                    hasOtherKind = true;
                } else {
                    (subtrees.tag() == PERMITTED ? permitted : excluded).add(base);
                }
            }
        }
    }

    /** Whether a constraint is of a kind that is not enforced. */
    boolean hasOtherKind() {
        return hasOtherKind;
    }

    /** The first name of a certificate below this CA that is outside the constraints; null if there is none. */
    GeneralName violation(X509Certificate certificate) {
        if (permitted.isEmpty() && excluded.isEmpty()) {
            return null;
        }
        return GeneralName.alternativeNames(certificate).stream()
                .filter(name -> !allows(name))
                .findFirst()
                .orElse(null);
    }

    private boolean allows(GeneralName name) {
        String domain = name.kind() == Kind.IP ? "" : domain(name);
        if (domain == null || !isWellFormed(domain)) {
            return false;
        }
        List<GeneralName> bases =
                permitted.stream().filter(base -> base.kind() == name.kind()).toList();
        return (bases.isEmpty() || bases.stream().anyMatch(base -> contains(base, name, domain)))
                && excluded.stream()
                        .filter(base -> base.kind() == name.kind())
                        .noneMatch(base -> contains(base, name, domain) || wildcardCovers(domain, base));
    }

    /** Null if the name has no domain that a constraint could be compared with. */
    private static String domain(GeneralName name) {
        String text = name.text().toLowerCase(Locale.ROOT);
        if (name.kind() == Kind.URI) {
            Matcher uri = URI_HOST.matcher(text);
            return uri.matches() && !NetUtil.isValidIpV4Address(uri.group(1)) ? uri.group(1) : null;
        }
        if (name.kind() == Kind.EMAIL) {
            int at = text.indexOf('@');
            return at > 0 && at == text.lastIndexOf('@') ? text.substring(at + 1) : null;
        }
        return text;
    }

    private static boolean isWellFormed(String domain) {
        return !domain.startsWith(".")
                && !domain.endsWith(".")
                && !domain.contains("..")
                && domain.chars().allMatch(c -> c > ' ' && c <= '~');
    }

    private static boolean contains(GeneralName base, GeneralName name, String domain) {
        if (name.kind() == Kind.IP) {
            return isInNetwork(name.value().content(), base.value().content());
        }
        String suffix = base.text().toLowerCase(Locale.ROOT);
        int at = suffix.indexOf('@');
        if (name.kind() == Kind.EMAIL && at >= 0) { // the local part is case-sensitive
            return name.text().regionMatches(0, base.text(), 0, at + 1) && domain.equals(suffix.substring(at + 1));
        }
        return suffix.isEmpty()
                || domain.equals(suffix)
                || domain.endsWith(suffix.startsWith(".") ? suffix : "." + suffix);
    }

    /** {@code *.a.test} would be valid for the excluded {@code b.a.test}. */
    private static boolean wildcardCovers(String domain, GeneralName base) {
        if (!domain.startsWith("*") || !domain.contains(".")) {
            return false;
        }
        String host = base.text().toLowerCase(Locale.ROOT);
        return host.contains(".") && host.substring(host.indexOf('.')).equals(domain.substring(domain.indexOf('.')));
    }

    /** {@code network}: an address followed by its mask. */
    private static boolean isInNetwork(byte[] address, byte[] network) {
        if (network.length != 2 * address.length) {
            return false;
        }
        for (int i = 0; i < address.length; i++) {
            if (((address[i] ^ network[i]) & network[address.length + i]) != 0) {
                return false;
            }
        }
        return true;
    }
}
