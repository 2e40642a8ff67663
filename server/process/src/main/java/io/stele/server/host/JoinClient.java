package io.stele.server.host;

import io.stele.machine.record.MemberRecord;
import io.stele.server.config.InitialMember;
import io.stele.transport.tls.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A new host's requests to the member that issued its token; see {@link JoinRequests}. */
public final class JoinClient {
    private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);

    /** What the cluster has given to the host that it admitted. */
    public static final class Admitted {
        private final Fields reply;

        private Admitted(Fields reply) {
            this.reply = reply;
        }

        /** The new member first. */
        public List<InitialMember> members() {
            return InitialMember.parseList("the member list", reply.text("members"));
        }

        public void installCa(HostDirectory directory) throws IOException {
            ClusterCa.install(directory, new ClusterCa.Authority(reply.text("ca"), reply.text("ca-key")));
            if (!reply.text("ca-next-key").isEmpty()) {
                directory.owner().write(directory.nextCaKey(), reply.text("ca-next-key"), Owner.PRIVATE);
            }
        }
    }

    private final JoinToken token;
    private final Host host;
    private final Fields request;
    private final Fields plan;

    /** Throws if the cluster would refuse the host. Changes nothing. */
    public JoinClient(JoinToken token, Host host, boolean isNameFixed, boolean isReplica) throws IOException {
        this.token = token;
        this.host = host;
        request = new Fields()
                .with("secret", token.secret())
                .with("host-id", host.directory().hostId())
                .with("name", host.config().name())
                .with("name-is-fixed", isNameFixed)
                .with("takes-all-settings", true)
                .with("replica", isReplica)
                .with("peer-url", host.peerUrl());
        plan = call("plan");
        if (isReplica && !plan.flag("replica")) { // that member would add a voter
            throw new JoinRefusedException("the token's issuer runs a release without read replicas; upgrade it");
        }
    }

    /** The address from which this host reaches the token's issuer. */
    public static InetAddress sourceAddress(JoinToken token) throws IOException {
        try (JoinConnection issuer = open(token)) {
            return issuer.localAddress();
        }
    }

    /**
     * Whether the token's cluster has this host as a member, which the token does not replace.
     *
     * @param needsToken whether to throw if the token is no longer valid, as it may have been meant to replace it
     */
    public static boolean isMember(JoinToken token, Host host, boolean needsToken) throws IOException {
        if (!host.hasCa()
                || Pem.certificates(host.directory().caCertificate()).stream()
                        .noneMatch(ca -> ClusterCa.pin(ca).equals(token.pin()))) {
            return false;
        }
        MemberRecord listed;
        try {
            listed = MemberLists.self(
                    host,
                    MemberLists.ask(host, Host.peerUrlOf(token.issuer()), true).members());
        } catch (IOException e) {
            LOG.debug("the issuer gives this host no member list, so the join will name the cause: {}", e.toString());
            return false;
        }
        if (listed == null || listed.name().isEmpty()) {
            return listed != null
                    && !host.hasData(); // if the listed member has never started, the data belongs to an earlier member
        }
        try {
            return !new JoinClient(token, host, true, false).mayReplace();
        } catch (JoinRefusedException e) {
            if (needsToken && e.isAboutToken()) {
                throw e;
            }
            return true; // the member has this host's name and address
        }
    }

    /** False only if the issuer says that no member is replaced, which release 0.6.0 never does. */
    public boolean mayReplace() {
        return !plan.flag("only-adds");
    }

    /** Takes what the cluster has decided, where the host has no setting of its own. */
    public Inheritance inherit(HostSettings settings, Set<String> givenFlags, Owner service, Consumer<String> warnings)
            throws IOException {
        settings.put("name", plan.text("name"));
        if (plan.number("certificate-seconds") != host.certificateValidity().toSeconds()) {
            settings.putIfAbsent("host-cert-validity", plan.number("certificate-seconds") + "s");
        }
        Inheritance inheritance = new Inheritance(plan, this::fetch, host, service);
        inheritance.apply(settings, givenFlags, warnings);
        return inheritance;
    }

    /** Binds the token to this host. */
    private byte[] fetch(String name) throws IOException {
        request.with("host-id", host.directory().hostIdFor(token))
                .with("request", "file")
                .with("file", name);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (JoinConnection issuer = open(token)) {
            byte[] piece;
            do {
                piece = Base64.getDecoder()
                        .decode(issuer.call(request.with("position", content.size()))
                                .text("content"));
                content.writeBytes(piece);
            } while (piece.length == JoinRequests.PIECE_LENGTH && content.size() < SettingFile.LENGTH_MAX);
        }
        return content.toByteArray();
    }

    /** Checks the paths to and from each running member. */
    public void checkMembers(Preflight preflight) throws IOException {
        Fields ticket = new Fields()
                .with("peer-url", host.peerUrl())
                .with("ticket", plan.text("ticket"))
                .with("ticket-expiry", plan.text("ticket-expiry"));
        for (InitialMember member : InitialMember.parseList("the member list", plan.text("down"))) {
            preflight.warn("member " + member.name() + " is down, so the path to it is not checked");
        }
        PathCheckResponder responder = new PathCheckResponder(host.listenPeerUrl());
        try (responder) {
            for (InitialMember member : InitialMember.parseList("the member list", plan.text("running"))) {
                preflight.checkMember(member, token.pin(), ticket);
            }
        }
    }

    /** Uses the token up. The host directory must exist. */
    public Admitted admit() throws IOException {
        request.with("host-id", host.directory().hostIdFor(token));
        return new Admitted(call("admit"));
    }

    private Fields call(String kind) throws IOException {
        try (JoinConnection issuer = open(token)) {
            return issuer.call(request.with("request", kind));
        }
    }

    private static JoinConnection open(JoinToken token) throws IOException {
        try {
            return JoinConnection.open(token.issuer(), token.pin());
        } catch (JoinRefusedException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + "; if that host is lost, get a token with 'stele replace NAME' on another member",
                    e);
        }
    }
}
