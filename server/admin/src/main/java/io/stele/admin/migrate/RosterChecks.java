package io.stele.admin.migrate;

import io.stele.admin.migrate.EtcdNetwork.Port;
import io.stele.admin.migrate.Roster.Seat;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySourceException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses members of etcd whose end a take-over could not see, or that its alarm would leave unprotected. */
final class RosterChecks {
    private static final int TIMEOUT_MS = 5000;
    private static final Pattern RELEASE_3_5 = Pattern.compile("3\\.5\\.(\\d{1,9})");

    /** Before 3.5.36, an alarm replaces the applier that checks for root (etcd's pull request 22386). */
    private static final int SAFE_PATCH_MIN = 36;

    private RosterChecks() {}

    /**
     * Refuses a port that would never be seen to close.
     *
     * @param acceptsSilence whether something can vouch for a port that does not answer
     */
    static void checkPorts(
            Roster roster, Map<ListenUrl, Port> ports, List<String> stelePeerUrls, boolean acceptsSilence)
            throws IOException {
        List<ListenUrl> own = Roster.parse(stelePeerUrls);
        for (Seat seat : roster.seats()) {
            for (ListenUrl url : seat.ports()) {
                if (ports.get(url) == Port.SILENT && !acceptsSilence) {
                    throw new KeySourceException("etcd's member " + seat.name() + " gives no answer at " + url
                            + ", so the take-over could not see it stop; open that port to this host, or give a"
                            + " --stop-command, whose success vouches for it");
                }
                boolean isPeerPort = !seat.endpoints().contains(url.toString());
                if (ports.get(url) == Port.OPEN && isPeerPort && isSteles(url, own)) {
                    throw new KeySourceException("etcd's member " + seat.name() + " advertises " + url + ", but that"
                            + " port is Stele's own, so the take-over would wait forever for it to close; give the"
                            + " member another URL with 'etcdctl member update " + seat.id() + " --peer-urls=URL', or"
                            + " Stele another peer port");
                }
            }
        }
    }

    /**
     * The URLs alone do not tell: a member may listen on all addresses, and a single one lists a peer URL at which it
     * does not listen. So a plain port is asked. One with TLS would want a peer's certificate.
     */
    private static boolean isSteles(ListenUrl url, List<ListenUrl> own) throws IOException {
        for (ListenUrl other : own) {
            if (other.port() == url.port() && (url.isTls() ? other.isTls() && isSameHost(url, other) : !isEtcds(url))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSameHost(ListenUrl etcd, ListenUrl stele) throws IOException {
        InetAddress address = stele.address().getAddress();
        return etcd.address().equals(stele.address())
                || (address != null
                        && Roster.namesThisHost(etcd)
                        && !address.isLoopbackAddress()
                        && NetworkInterface.getByInetAddress(address) != null);
    }

    /** etcd serves {@code /version} on its peer port, and Stele serves no HTTP there. */
    private static boolean isEtcds(ListenUrl url) throws IOException {
        HttpURLConnection http =
                (HttpURLConnection) URI.create(url + "/version").toURL().openConnection(Proxy.NO_PROXY);
        http.setConnectTimeout(TIMEOUT_MS);
        http.setReadTimeout(TIMEOUT_MS);
        try {
            return http.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notHttp) {
            return false;
        } finally {
            http.disconnect();
        }
    }

    /** For an etcd with authentication. */
    static void checkVersions(Roster roster) {
        for (Seat seat : roster.seats()) {
            Matcher release = RELEASE_3_5.matcher(seat.version());
            if (release.lookingAt() && Integer.parseInt(release.group(1)) < SAFE_PATCH_MIN) {
                throw new KeySourceException("etcd's member " + seat.name() + " runs " + seat.version() + ", where any"
                        + " client can change users and roles while etcd is read-only; upgrade etcd to 3.5."
                        + SAFE_PATCH_MIN + " or later, or accept that with --allow-unchecked-auth");
            }
        }
    }
}
