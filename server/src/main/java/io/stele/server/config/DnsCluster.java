package io.stele.server.config;

import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.PeerUrls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Discovers the initial members through DNS, as etcd does. Each is a record {@code _etcd-server._tcp.DOMAIN SRV 0 0
 * PORT HOST}, or {@code _etcd-server-ssl} for an https peer URL.
 *
 * @param server which name server to ask, as in {@code dns://10.0.0.1}; {@code dns:} for the host's own
 * @param search completes a relative domain
 */
record DnsCluster(String server, SearchList search) {
    /** The timeout of a DNS query in milliseconds; the next constant is the number of attempts. */
    private static final String TIMEOUT_MS = "1000";

    private static final String TRIES = "4";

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
                for (String record : firstRecords(question)) {
                    String[] fields = record.split(" ", -1); // priority weight port host.
                    ListenUrl url =
                            new ListenUrl(fields[3].replaceFirst("\\.$", ""), Integer.parseInt(fields[2]), scheme);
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

    /** The records of the first name on the search list that has any. */
    private List<String> firstRecords(String question) throws NamingException {
        NamingException failure = null;
        for (String candidate : search.candidates(question)) {
            try {
                List<String> records = records(candidate);
                if (!records.isEmpty()) {
                    return records;
                }
            } catch (NamingException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return List.of();
    }

    /** JNDI is unsafe with providers that deserialize objects. Only the DNS provider is used here, which does not. */
    @SuppressWarnings({"BanJNDI", "JdkObsolete"})
    private List<String> records(String question) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>(); // JNDI requires this type
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server);
        environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MS);
        environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
        try {
            InitialDirContext context = new InitialDirContext(environment);
            try {
                Attribute found =
                        context.getAttributes(question, new String[] {"SRV"}).get("SRV");
                List<String> records = new ArrayList<>();
                if (found != null) {
                    for (Object record : Collections.list(found.getAll())) {
                        records.add(String.valueOf(record));
                    }
                }
                return records;
            } finally {
                context.close();
            }
        } catch (NameNotFoundException e) {
            return List.of();
        }
    }
}
