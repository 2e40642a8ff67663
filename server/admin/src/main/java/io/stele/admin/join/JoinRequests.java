package io.stele.admin.join;

import io.stele.admin.ca.CaReplacement;
import io.stele.admin.ca.CaStep;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.JoinTicket;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberLists;
import io.stele.admin.host.PathCheck;
import io.stele.admin.host.TokenStore;
import io.stele.admin.setup.ClusterSettings;
import io.stele.admin.setup.Preflight;
import io.stele.admin.setup.SettingFile;
import io.stele.machine.record.MemberRecord;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.Version;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of joining hosts, and of the other members.
 *
 * <pre>
 *  plan    with a token:   the host's name, the members to check, the cluster's settings, and a ticket
 *  clock   with a ticket:  this member's time, and its {@link ClusterSettings} if they are wanted
 *  probe   with a ticket:  what this member sees of the host's peer port
 *  file    with a token:   a piece of a {@link SettingFile}; it may be a key, so this binds the token to the host
 *  admit   with a token:   adds the member, and returns the member list, and the CA or only a certificate from it
 *  ca      from a member that has the CA's key:  takes a step of a {@link CaReplacement}
 *  keyless from a member that lacks it:          see {@link KeylessRequests}
 * </pre>
 *
 * <p>Only its issuer knows a token. The ticket lets the other members check one peer URL for a short time.
 */
final class JoinRequests {
    /** In Base64, it fits into one message. */
    static final int PIECE_LENGTH = 32 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(JoinRequests.class);

    private final Host host;
    private final JoinAdmission admission;

    JoinRequests(Host host) {
        this.host = host;
        admission = new JoinAdmission(new TokenStore(host.directory()), new LocalAdmin(host));
    }

    Fields answer(Fields request, boolean isFromKeyHolder) throws IOException {
        if (request.text("request").equals("ca")) {
            if (!isFromKeyHolder) {
                throw new JoinRefusedException("only a member that has the CA's key may replace the CA");
            }
            return CaStep.take(host, request, change -> LOG.info("{}", change));
        }
        if (host.isKeyless()) {
            throw new JoinRefusedException("this host does not have the CA's key; ask a voter");
        }
        if (request.text("request").equals("keyless")) {
            return new KeylessRequests(host).answer(request);
        }
        ListenUrl peerUrl = ListenUrl.parse("the peer URL", request.text("peer-url"));
        return switch (request.text("request")) {
            case "plan" -> plan(applicant(request, peerUrl));
            case "file" -> file(applicant(request, peerUrl), request.text("file"), request.number("position"));
            case "admit" -> admit(applicant(request, peerUrl), request);
            case "clock" -> {
                JoinTicket.check(host, request, peerUrl);
                Fields reply = new Fields().with("time", System.currentTimeMillis());
                yield request.flag("wants-settings") ? ClusterSettings.addTo(reply, host) : reply;
            }
            case "probe" -> {
                JoinTicket.check(host, request, peerUrl);
                yield PathCheck.of(peerUrl, host.config().cluster())
                        .toFields()
                        .with("addresses", String.join(",", Preflight.addressesOf(peerUrl.host())));
            }
            default ->
                throw new JoinRefusedException("this member, of release " + Version.NUMBER
                        + ", does not know the request; install the same release on the new host");
        };
    }

    private static JoinAdmission.Applicant applicant(Fields request, ListenUrl peerUrl) throws IOException {
        if (request.text("was-replica").isEmpty()) { // which every later release sends
            throw new JoinRefusedException("this host runs a release before 0.10.0; install release " + Version.NUMBER);
        }
        if (!request.text("name").matches(Host.NAME_PATTERN) || !peerUrl.isTls()) {
            throw new JoinRefusedException("a new member needs a valid name and an https:// peer URL");
        }
        return new JoinAdmission.Applicant(
                request.text("secret"),
                request.text("host-id"),
                request.text("name"),
                request.flag("name-is-fixed"),
                peerUrl,
                request.flag("replica"),
                request.flag("was-replica"));
    }

    private Fields plan(JoinAdmission.Applicant applicant) throws IOException {
        JoinAdmission.Plan plan = admission.plan(applicant, Instant.now());
        ClusterCa.requirePermitted(host.directory(), applicant.peerUrl().host());
        if (new LocalAdmin(host).publish()) { // the new member will look for this one at its listed address
            plan = admission.plan(applicant, Instant.now());
        }
        List<MemberRecord> started = plan.others().stream()
                .filter(member -> !member.name().isEmpty() && !member.isReplica())
                .toList();
        Map<Boolean, List<InitialMember>> byAnswer = MemberLists.of(host.self(), started).stream()
                .collect(Collectors.partitioningBy(member -> member.equals(host.self())
                        || PathCheck.isOpen(member.peerUrls().get(0))));
        return ClusterSettings.addForJoin(JoinTicket.issue(host, applicant.peerUrl()), host, plan.role())
                .with("only-adds", plan.replacedId() == 0)
                .with("name", plan.name())
                .with("role", plan.role())
                .with("running", MemberLists.format(byAnswer.get(true)))
                .with("down", MemberLists.format(byAnswer.get(false)))
                .with("certificate-seconds", host.certificateValidity().toSeconds());
    }

    private Fields file(JoinAdmission.Applicant applicant, String name, long position) throws IOException {
        JoinAdmission.Plan plan = admission.claim(applicant, Instant.now());
        SettingFile file = ClusterSettings.files(host, plan.role()).stream()
                .filter(each -> each.name().equals(name) && position >= 0)
                .findAny()
                .orElseThrow(() -> new JoinRefusedException("the cluster's settings have no such file or position"));
        if (position < PIECE_LENGTH) {
            LOG.info("sending {} to host {} at {}", file.path(), plan.name(), applicant.peerUrl());
        }
        try (InputStream in =
                Channels.newInputStream(FileChannel.open(file.path()).position(position))) {
            return new Fields().with("content", Base64.getEncoder().encodeToString(in.readNBytes(PIECE_LENGTH)));
        }
    }

    private Fields admit(JoinAdmission.Applicant applicant, Fields request) throws IOException {
        JoinAdmission.Plan planned = admission.plan(applicant, Instant.now());
        KeylessRequests keyless = new KeylessRequests(host);
        if (!planned.role().getsKeys()) {
            keyless.checkNames(request, List.of(applicant.peerUrl().host()), planned.others());
        }
        JoinAdmission.Plan plan = admission.admit(applicant, Instant.now());
        Fields reply = new Fields().with("ca", Files.readString(host.directory().caCertificate()));
        if (planned.role().getsKeys() && plan.role().getsKeys()) {
            reply.with("ca-key", Files.readString(host.directory().caKey()));
            if (Files.exists(host.directory().nextCaKey())) {
                reply.with("ca-next-key", Files.readString(host.directory().nextCaKey()));
            }
        } else {
            reply.with("certificate", keyless.certify(plan.added().memberId(), request, null));
        }
        LOG.info(
                "admitted host {} at {} as member {}",
                plan.name(),
                applicant.peerUrl(),
                Long.toHexString(plan.added().memberId()));
        InitialMember added = new InitialMember(plan.name(), List.of(applicant.peerUrl()));
        return reply.with("members", MemberLists.format(MemberLists.of(added, plan.others())));
    }
}
