package io.stele.transport.dns;

import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Looks up DNS SRV records.
 *
 * @param server which name server to ask, as in {@code dns://10.0.0.1}; {@code dns:} for the host's own
 * @param search completes a relative name
 */
public record SrvLookup(String server, SearchList search) {
    /** The timeout of a DNS query in milliseconds; the next constant is the number of attempts. */
    private static final String TIMEOUT_MS = "1000";

    private static final String TRIES = "4";

    /** Where a record says that the service runs. */
    public record Target(String host, int port) {}

    /** Asks the host's name servers. */
    public static SrvLookup ofHost() {
        return new SrvLookup("dns:", SearchList.ofHost());
    }

    /** The targets of the first name on the search list that has any. */
    public List<Target> find(String service) throws NamingException {
        if (service.contains(":") || service.contains("/")) { // JNDI would take it for a URL, or for several names
            throw new NamingException("'" + service + "' is not a DNS name");
        }
        NamingException failure = null;
        for (String candidate : search.candidates(service)) {
            try {
                List<Target> targets = targets(candidate);
                if (!targets.isEmpty()) {
                    return targets;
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
    private List<Target> targets(String name) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>(); // JNDI requires this type
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server);
        environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MS);
        environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
        InitialDirContext context = new InitialDirContext(environment);
        try {
            Attribute found = context.getAttributes(name, new String[] {"SRV"}).get("SRV");
            List<Target> targets = new ArrayList<>();
            for (int i = 0; found != null && i < found.size(); i++) {
                String[] fields = String.valueOf(found.get(i)).split(" ", -1); // priority weight port host.
                if (!fields[3].equals(".")) { // which says that there is no such service
                    targets.add(new Target(fields[3].replaceFirst("\\.$", ""), Integer.parseInt(fields[2])));
                }
            }
            return targets;
        } catch (NameNotFoundException e) {
            return List.of();
        } finally {
            context.close();
        }
    }
}
