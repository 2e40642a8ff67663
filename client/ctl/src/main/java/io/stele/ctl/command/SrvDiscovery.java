package io.stele.ctl.command;

import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Octets;
import io.stele.transport.dns.SrvLookup;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;

/** Finds the endpoints for {@code --discovery-srv} in the records of the service {@code _etcd-client}. */
final class SrvDiscovery {
    /** Looks up the SRV records of one name. */
    @FunctionalInterface
    interface Resolver {
        List<SrvLookup.Target> find(String service) throws NamingException;
    }

    private SrvDiscovery() {}

    static List<String> endpoints(String domain, String suffix, boolean allowsPlaintext) {
        try {
            return endpoints(SrvLookup.ofHost()::find, Octets.text(domain), Octets.text(suffix), allowsPlaintext);
        } catch (UncheckedIOException e) {
            throw failure(e.getMessage());
        }
    }

    /** Unlike etcdctl, this never falls back to {@code --endpoints}, whose default may be another cluster. */
    static List<String> endpoints(Resolver dns, String domain, String suffix, boolean allowsPlaintext) {
        List<String> endpoints = new ArrayList<>();
        List<String> services = new ArrayList<>();
        String cause = "";
        for (String scheme : allowsPlaintext ? List.of("https", "http") : List.of("https")) {
            String service = "_etcd-client" + (scheme.equals("https") ? "-ssl" : "")
                    + (suffix.isEmpty() ? "" : "-" + suffix) + "._tcp." + domain;
            services.add(service);
            try {
                dns.find(service).forEach(at -> endpoints.add(scheme + "://" + at.host() + ":" + at.port()));
            } catch (NamingException e) { // as in etcdctl, one successful lookup is enough
                cause = ": " + e.getMessage();
            }
        }
        if (endpoints.isEmpty()) {
            throw failure("found no " + String.join(" or ", services) + " SRV records" + cause);
        }
        return List.copyOf(endpoints);
    }

    private static CliException failure(String reason) {
        return new CliException(CliException.ERROR, "--discovery-srv: " + Octets.utf8(reason));
    }
}
