package io.stele.gateway.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.stele.gateway.call.Method;
import io.stele.transport.server.port.ChannelCaller;
import io.stele.transport.tls.Certificates;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;

/**
 * The one case in which a certificate names the user of a v3 JSON call: the key browser's reads.
 *
 * <p>A proxy presents its certificate for all of its clients (CVE-2018-16886), so the certificate must have been issued
 * for a browser. A browser presents it for any site's request (CVE-2018-1098), so the request must come from this
 * member's own page. The browser states that in a header which no script can set.
 */
final class BrowserCertificate {
    private static final Set<String> READS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.Watch/Watch",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Auth/UserGet",
            "etcdserverpb.Auth/RoleGet");

    private BrowserCertificate() {}

    /** Empty unless the member's own page has sent the request with a browser certificate. */
    static String user(Channel channel, HttpHeaders headers) {
        List<X509Certificate> chain = ChannelCaller.certificates(channel);
        boolean applies = headers.contains("sec-fetch-site", "same-origin", false)
                && !chain.isEmpty()
                && Certificates.isForBrowser(chain.get(0));
        return applies ? ChannelCaller.of(channel).certificateName() : "";
    }

    static boolean appliesTo(Channel channel, HttpHeaders headers, Method<?, ?> method) {
        return READS.contains(method.descriptor().getFullMethodName())
                && !user(channel, headers).isEmpty();
    }
}
