package io.stele.server.config;

import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.PeerUrls;
import io.stele.transport.dns.SrvLookup;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;

/**
 * Discovers the initial members through DNS, as etcd does. Each is a record {@code _etcd-server._tcp.DOMAIN SRV 0 0
 * PORT HOST}, or {@code _etcd-server-ssl} for an https peer URL.
 */
record DnsCluster(SrvLookup dns) {
    static DnsCluster ofHost() {
        try {
            return new DnsCluster(SrvLookup.ofHost());
        } catch (UncheckedIOException e) {
            throw new ConfigException("--discovery-srv: " + e.getMessage());
        }
    }

    /**
     * Looks the members up. The one at an address of {@code own} is this member and gets its name. The others are
     * numbered, as members are identified by address.
     *
     * @param suffix tells clusters of one domain apart; may be empty
     */
    List<InitialMember> find(String domain, String suffix, String name, List<ListenUrl> own) {
        String tail = (suffix.isEmpty() ? "" : "-" + suffix) + "._tcp." + domain;
        String secure = "_etcd-server-ssl" + tail;
        String plain = "_etcd-server" + tail;
        List<InitialMember> members = new ArrayList<>();
        String cause = "";
        for (String question : List.of(secure, plain)) {
            ListenUrl.Scheme scheme = question.equals(secure) ? ListenUrl.Scheme.HTTPS : ListenUrl.Scheme.HTTP;
            try {
                for (SrvLookup.Target target : dns.find(question)) {
                    ListenUrl url = new ListenUrl(target.host(), target.port(), scheme);
                    boolean isOwn = PeerUrls.contains(own, url);
                    // As in etcd, a record of this member under the scheme that it does not use is no other member.
                    if (isOwn || !PeerUrls.contains(own, withOtherScheme(url))) {
                        members.add(new InitialMember(isOwn ? name : "dns" + members.size(), List.of(url)));
                    }
                }
            } catch (NamingException e) { // as in etcd, one successful lookup is enough
                cause = ": " + e.getMessage();
            }
        }
        if (members.isEmpty()) {
            throw new ConfigException("--discovery-srv: found no " + secure + " or " + plain + " SRV records" + cause);
        }
        return members;
    }

    private static ListenUrl withOtherScheme(ListenUrl url) {
        return new ListenUrl(url.host(), url.port(), url.isTls() ? ListenUrl.Scheme.HTTP : ListenUrl.Scheme.HTTPS);
    }
}
