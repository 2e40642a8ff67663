package io.stele.server.cli;

import io.stele.server.config.ConfigException;
import io.stele.server.host.CaReplacement;
import io.stele.server.host.ClusterCa;
import io.stele.server.host.Host;
import java.io.Closeable;
import java.io.IOException;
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

    @Mixin
    private OwnCaOptions ca;

    @Mixin
    private HostFile file;

    @Override
    public Integer call() throws IOException {
        ClusterCa.Authority own = ca.read();
        if (finishes && own != null) {
            throw new ConfigException("give your own CA when you begin the replacement, without --finish");
        }
        Host host = file.withCa();
        Closeable lock = file.lock(host);
        try (lock) {
            CaReplacement replacement = CaReplacement.of(host, file::onChange);
            if (!finishes) {
                replacement.begin(own);
            } else if (replacement.isUnderWay()) {
                replacement.finish();
                file.converge();
            } else {
                throw new IllegalStateException("no replacement is under way; begin one with 'stele replace-ca'");
            }
            replacement
                    .others()
                    .forEach(member -> file.print(
                            "ok: " + member.name() + " at " + member.peerUrls().get(0) + " has the new CA"));
            file.print("The new CA's public key has the SHA-256 " + replacement.pin() + ".");
            file.print(
                    finishes
                            ? "All members trust only the new CA. Open connections last until a member restarts."
                            : "Issue the clients' certificates again, and then run 'stele replace-ca --finish'.");
        }
        return 0;
    }
}
