package io.stele.admin.cli;

import io.stele.admin.ca.CaRepair;
import io.stele.admin.ca.CaReplacement;
import io.stele.admin.ca.OldClients;
import io.stele.admin.ca.OwnCaOptions;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.LocalAdmin;
import io.stele.protocol.PrintableText;
import io.stele.settings.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele replace-ca}. */
@Command(
        name = "replace-ca",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Give all members a new CA, while they serve. They accept the old one too, until you have issued"
                + " the clients' certificates again and run the command with --finish.")
final class ReplaceCaCommand implements Callable<Integer> {
    @Option(names = "--finish", description = "Renew the members' certificates, and stop trusting the old CA.")
    private boolean finishes;

    @Option(
            names = "--offline",
            description = "Give only this host the CA, at once and without a cluster. This is automatic if the"
                    + " present CA has expired, or cannot certify the member.")
    private boolean isOffline;

    @Option(names = "--force", description = "With --finish: lock out the clients that only have the old CA.")
    private boolean isForced;

    @Mixin
    private OwnCaOptions ca;

    @Mixin
    private HostFile file;

    @Override
    public Integer call() throws IOException {
        ClusterCa.Authority own = ca.readChain();
        if (finishes && own != null) {
            throw new ConfigException("give your own CA when you begin the replacement, without --finish");
        }
        if (finishes && isOffline) {
            throw new ConfigException("--finish needs all members, so it cannot be --offline");
        }
        Host present = file.member();
        Host host = present.usesHostCa() && (isOffline || !present.isKeyless()) ? present : file.withCa();
        Closeable lock = file.lock(host);
        try (lock) {
            CaRepair repair = new CaRepair(host, file::onChange, file::warn);
            String need = repair.need();
            if (!isOffline && need.isEmpty()) {
                replace(file.converge(), own);
                return 0;
            }
            ClusterCa.Authority next = own == null ? repair.pending() : own;
            boolean needsChoice = next == null && (finishes || host.members().size() > 1);
            if (!isOffline && (needsChoice || repair.isServable())) {
                throw new IllegalStateException("the present CA cannot be used (" + need + "); run 'stele replace-ca"
                        + " --offline' on one host, and add --ca-cert and --ca-key with that host's"
                        + " files on the others");
            }
            if (!need.isEmpty()) {
                file.warn("the present CA cannot be used: " + need);
            }
            repair.install(next == null ? ClusterCa.Authority.create(Instant.now()) : next);
            file.convergeUserContext(host, false);
            describe(host);
            printNextSteps(host);
        }
        return 0;
    }

    private void replace(Host host, ClusterCa.Authority own) throws IOException {
        CaReplacement replacement = CaReplacement.of(host, file::onChange);
        List<String> warnings = List.of();
        if (!finishes) {
            replacement.begin(own);
        } else if (replacement.isUnderWay()) {
            checkClients(host, replacement);
            try {
                warnings = replacement.finish();
            } finally {
                file.convergeUserContext(host, false); // root has a new key, also after going back
            }
        } else {
            throw new IllegalStateException("no replacement is under way; begin one with 'stele replace-ca'");
        }
        replacement
                .others()
                .forEach(member -> file.print(
                        "ok: " + member.name() + " at " + member.peerUrls().get(0) + " has the new CA"));
        warnings.forEach(file::warn);
        boolean isAlone = describe(host) && warnings.isEmpty();
        file.print(
                finishes
                        ? (isAlone
                                        ? "All members trust only the new CA."
                                        : "All members use the new CA, but see the warnings above.")
                                + " Open connections last until a member restarts."
                        : "Issue the clients' certificates again, and then run 'stele replace-ca --finish'.");
    }

    private void checkClients(Host host, CaReplacement replacement) throws IOException {
        String present = ClusterCa.load(host.directory()).pin();
        String next = ClusterCa.loadNewest(host.directory()).pin();
        if (present.equals(next)) {
            return; // the CA keeps its key, or an earlier run has got past this point
        }
        OldClients old =
                OldClients.of(replacement.clients(), new LocalAdmin(host).users(), present, next, Instant.now());
        if (!old.possible().isEmpty()) {
            file.warn("no host has issued a certificate of the new CA for these users, so their clients are locked out"
                    + " unless they have one from you: " + PrintableText.of(String.join(", ", old.possible())));
        }
        if (!old.certain().isEmpty()) {
            String finding = "only the old CA has signed the certificates of " + String.join(", ", old.certain());
            if (!isForced) {
                throw new IllegalStateException(finding + ", so their clients would be locked out; run 'stele"
                        + " certificate' for each and deliver the files, or add --force");
            }
            file.warn(finding + ", so their clients are locked out");
        }
    }

    /** False if the new CA has come with others. */
    private boolean describe(Host host) {
        ClusterCa next = ClusterCa.loadNewest(host.directory());
        for (String issuer : next.issuers()) {
            file.warn("the members also trust " + issuer + " and every CA that it has signed, even a replaced one; to"
                    + " end that, run 'stele replace-ca' with the new CA's certificate alone in --ca-cert");
        }
        file.warnOfExpiry(next);
        file.print("The new CA's public key has the SHA-256 " + next.pin() + ".");
        return next.issuers().isEmpty();
    }

    private void printNextSteps(Host host) throws IOException {
        if (host.members().size() > 1) {
            file.print("Only this host was changed. Copy ca.crt and ca.key from "
                    + host.directory().path() + " to each voter and standby that lacks them, and run there:");
            file.print("  stele replace-ca --offline --ca-cert ca.crt --ca-key ca.key");
            file.print("If this is a new CA, other read replicas must join again.");
        }
        file.print("When all members run, check them with 'stele replace-ca --finish', and issue the clients'"
                + " certificates again.");
    }
}
