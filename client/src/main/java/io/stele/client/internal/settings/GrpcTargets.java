package io.stele.client.internal.settings;

import io.stele.client.Outcome;
import io.stele.client.SteleException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/** Turns the gRPC targets that jetcd accepts into endpoints. A target's authority is ignored. */
final class GrpcTargets {
    private static final Pattern TARGET = Pattern.compile("(ip|dns|dns\\+srv)://[^/]*/([^/]+)");

    private GrpcTargets() {}

    /** Returns what a target names, and any other text as it is. */
    static String name(String text) {
        Matcher target = TARGET.matcher(text);
        return target.matches() ? target.group(2) : text;
    }

    static List<String> endpoints(String text) {
        return text.startsWith("dns+srv:") ? lookUp(name(text)) : List.of(name(text));
    }

    @SuppressWarnings("BanJNDI") // only the DNS provider is used, which returns strings
    private static List<String> lookUp(String service) {
        if (service.contains(":")) { // JNDI would take it for a URL
            throw new IllegalArgumentException("the SRV name \"" + service + "\" must not have a port");
        }
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        try {
            DirContext dns = new InitialDirContext(settings);
            try {
                return hosts(dns.getAttributes(service, new String[] {"SRV"}).get("SRV"));
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            throw SteleException.of(
                    SteleException.Status.UNAVAILABLE,
                    Outcome.NOT_APPLIED,
                    "cannot look up the SRV records of " + service + ": " + e.getMessage());
        }
    }

    /** A record is "priority weight port host.", where a lone dot says that there is no service. */
    private static List<String> hosts(@Nullable Attribute records) throws NamingException {
        List<String> hosts = new ArrayList<>();
        for (int i = 0; records != null && i < records.size(); i++) {
            String[] fields = records.get(i).toString().split(" ", 4);
            if (!fields[3].equals(".")) {
                hosts.add(fields[3].replaceFirst("\\.$", "") + ":" + fields[2]);
            }
        }
        if (hosts.isEmpty()) {
            throw new NamingException("there are none");
        }
        return hosts;
    }
}
