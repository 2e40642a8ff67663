package io.stele.admin.ca;

import io.stele.admin.files.KeptFiles;
import io.stele.admin.files.Owner;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.MemberLists;
import io.stele.admin.host.TokenStore;
import io.stele.admin.setup.Convergence;
import io.stele.admin.setup.TrialHandshakes;
import io.stele.protocol.PrintableText;
import io.stele.settings.InitialMember;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives one host a CA, as a {@link HostChange} that needs no running member and none of the host's certificates. The
 * host is left before the last step of a {@link CaReplacement}, which checks all members once they have a quorum again.
 */
public final class CaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(CaRepair.class);

    private final Host host;
    private final HostDirectory directory;
    private final Consumer<String> changes;
    private final Consumer<String> warnings;

    public CaRepair(Host host, Consumer<String> changes, Consumer<String> warnings) {
        this.host = host;
        this.changes = changes;
        this.warnings = warnings;
        directory = host.directory();
    }

    /** Why the host's CA cannot certify its member; empty if it can. */
    public String need() {
        try {
            return ClusterCa.load(directory)
                    .problemWith(
                            List.copyOf(ClusterCa.namesIn(directory.member().certFile())));
        } catch (TlsException e) {
            return e.getMessage();
        }
    }

    /** Whether the host's certificates still work, as they do for a while after the loss of the CA's key. */
    public boolean isServable() {
        try {
            TrialHandshakes.check(host);
            return true;
        } catch (TlsException e) {
            LOG.debug("the host's certificates do not work: {}", e.getMessage());
            return false;
        }
    }

    /** The CA of an unfinished replacement; null if there is none that could certify the member. */
    public ClusterCa.Authority pending() {
        try {
            ClusterCa next = ClusterCa.loadNewest(directory);
            return Files.exists(directory.nextCaKey())
                            && next.problemWith(host.certificateNames()).isEmpty()
                    ? next.authority()
                    : null;
        } catch (TlsException e) {
            LOG.debug("the host has no next CA: {}", e.getMessage());
            return null;
        }
    }

    public void install(ClusterCa.Authority next) throws IOException {
        ClusterCa.exclusively(directory, () -> {
            KeptFiles kept = directory.keepCredentials();
            new HostChange(
                            () -> tryOut(next),
                            () -> change(next),
                            () -> verify(next),
                            () -> kept.writeTo(directory.path()))
                    .run();
        });
    }

    /** The member must not lose a quorum that it has now, or would have after its start. */
    private void tryOut(ClusterCa.Authority next) throws IOException {
        List<InitialMember> serving = HostLifecycle.serving(host, host.members());
        TrialHandshakes.Edit replace = copy -> {
            ClusterCa.write(copy.directory(), next);
            if (!serving.isEmpty()) {
                new Convergence(copy, change -> {}, warning -> {}).certificates(true);
                requireAnswer(serving.get(0), copy.directory());
            }
        };
        TrialHandshakes.tryOut(host, replace, true, next.certificates());
    }

    private void requireAnswer(InitialMember member, HostDirectory copy) throws IOException {
        try {
            MemberLists.ask(
                    host,
                    JoinConnection.memberTls(copy).settings(),
                    member.peerUrls().get(0),
                    false);
        } catch (IOException e) {
            throw new IOException(
                    "member " + PrintableText.of(member.name()) + " serves under the present CA, and this one would"
                            + " cut the host off; give that member's ca.crt and ca.key, replace the CA without"
                            + " --offline, or first stop all members",
                    e);
        }
    }

    private void change(ClusterCa.Authority next) throws IOException {
        Path aside = directory.keepCaUnless(next.key());
        Owner.delete(directory.previousCaKey());
        directory.owner().update(directory.nextCaKey(), next.key(), Owner.PRIVATE);
        if (ClusterCa.write(directory, next)) {
            new TokenStore(directory).revokeAll();
            changes.accept("installed the CA in " + directory.path()
                    + (aside == null ? "" : ", and kept the old one in " + aside));
        }
        new Convergence(host, changes, warnings).credentials(true);
    }

    private void verify(ClusterCa.Authority next) throws IOException {
        String problem = CaStep.ownBundleProblem(host, next, false);
        if (problem.isEmpty()) {
            TrialHandshakes.check(host);
        } else {
            warnings.accept(problem);
        }
    }
}
