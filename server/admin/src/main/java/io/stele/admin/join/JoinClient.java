package io.stele.admin.join;

import io.stele.admin.files.Owner;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.JoinToken;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.host.MemberLists;
import io.stele.admin.setup.ClusterSettings;
import io.stele.admin.setup.PathCheckResponder;
import io.stele.admin.setup.Preflight;
import io.stele.admin.setup.SettingFile;
import io.stele.machine.record.MemberRecord;
import io.stele.settings.InitialMember;
import io.stele.transport.tls.CertificateSigner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.security.KeyPair;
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
        private final JoinRole role;
        private final KeyPair keys;

        private Admitted(Fields reply, JoinRole role, KeyPair keys) {
            this.reply = reply;
            this.role = role;
            this.keys = keys;
        }

        /** The new member first. */
        public List<InitialMember> members() {
            return InitialMember.parseList("the member list", reply.text("members"));
        }

        public void install(HostDirectory directory, Consumer<String> changes) throws IOException {
            directory.owner().write(directory.role(), role + "\n", Owner.PRIVATE);
            if (reply.text("ca-key").isEmpty()) {
                KeylessClient.install(directory, reply.text("ca"), reply.text("certificate"), keys, changes);
                return;
            }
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

    /** The member's, if the host does not get the CA's key. */
    private final KeyPair keys = CertificateSigner.newKeys();

    /** Throws if the cluster would refuse the host. Changes nothing. */
    public JoinClient(JoinToken token, Host host, boolean isNameFixed, boolean isReplica, boolean wasReplica)
            throws IOException {
        this.token = token;
        this.host = host;
        request = KeylessClient.offer(new Fields(), keys)
                .with("secret", token.secret())
                .with("host-id", host.directory().hostId())
                .with("name", host.config().name())
                .with("name-is-fixed", isNameFixed)
                .with("replica", isReplica)
                .with("was-replica", wasReplica)
                .with("peer-url", host.peerUrl());
        plan = call("plan");
        if (plan.text("role").isEmpty()) { // which every later release sends
            throw new JoinRefusedException(
                    "the token's issuer runs a release before 0.10.0; upgrade the cluster first");
        }
    }

    /** As the token's issuer has decided. */
    public JoinRole role() {
        return JoinRole.parse(plan.text("role"));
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
        if (!(host.hasCa() || host.isKeyless())
                || !List.of(ClusterCa.pins(host.directory())).contains(token.pin())) {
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
            return !new JoinClient(token, host, true, false, false).mayReplace();
        } catch (JoinRefusedException e) {
            if (needsToken && e.isAboutToken()) {
                throw e;
            }
            return true; // the member has this host's name and address
        }
    }

    /** False only if the issuer says that no member is replaced. */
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
        for (String flag : List.of("backup-dir", "backup-key-file", "auth-token")) {
            if (!host.flag(flag).isEmpty() && !ClusterSettings.mayKnow(role(), flag, host.flag(flag))) {
                warnings.accept("this replica keeps its own " + flag + ", which it does not need; remove that with"
                        + " 'stele configure --set " + flag + "=', and erase the keys that it names");
            }
        }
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
    public Admitted admit(Host wanted) throws IOException {
        request.with("host-id", host.directory().hostIdFor(token))
                .with("names", String.join(",", wanted.certificateNames()));
        return new Admitted(call("admit"), role(), keys);
    }

    private Fields call(String kind) throws IOException {
        try (JoinConnection issuer = open(token)) {
            return issuer.call(request.with("request", kind));
        }
    }

    private static JoinConnection open(JoinToken token) throws IOException {
        try {
            JoinConnection issuer = JoinConnection.open(token.issuer(), token.pin());
            if (issuer.isWithKeyless()) {
                issuer.close();
                throw new JoinRefusedException(
                        "the member at " + token.issuer() + " is a replica that issues no tokens; get a new token",
                        true);
            }
            return issuer;
        } catch (JoinRefusedException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + "; if that host is lost, get a token with 'stele replace NAME' on another member",
                    e);
        }
    }
}
