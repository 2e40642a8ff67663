package io.stele.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.server.config.ConfigException;
import io.stele.server.directory.SetAside;
import io.stele.server.host.Host;
import io.stele.server.host.HostDirectory;
import io.stele.server.host.JoinClient;
import io.stele.server.host.JoinToken;
import io.stele.server.host.Preflight;
import io.stele.server.host.SystemdUnit;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele join TOKEN}. */
@Command(
        name = "join",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Check this host's network, clock and disk, and add it to the cluster that issued"
                + " the token. If it fails or is interrupted, run it again.")
final class JoinCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOKEN",
            description = "From 'stele init', 'stele token' or 'stele replace'.")
    private String tokenText;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Read the token, or the printed join command, from this file; - is standard input.")
    private String tokenFile;

    @Option(
            names = "--set-aside",
            description = "Join although this host has a member's data: stop that member, and keep its data in"
                    + " a subdirectory.")
    private boolean setsAside;

    @Mixin
    private HostSetup setup;

    @Mixin
    private UnitOptions unit;

    @Mixin
    private HostFile file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        JoinToken token = token();
        Host existing = file.find();
        HostDirectory directory = existing == null ? null : existing.directory();
        if (directory != null && directory.isSetUp() && directory.setUpBy().equals(token.id())) {
            file.print("This host has already joined with this token, and stays as " + file.path() + " describes it.");
        } else {
            join(token, existing);
        }
        Host host = file.read();
        HostSetup.writeContexts(file, host);
        unit.start(file, host);
        return 0;
    }

    private void join(JoinToken token, Host existing) throws IOException {
        Host planned = setup.plan(file, existing, () -> JoinClient.sourceAddress(token));
        JoinClient cluster = new JoinClient(token, planned, setup.isNameFixed());
        Host former = existing != null && existing.hasData() ? existing : planned;
        if (former.hasData() && !setsAside) {
            throw new IllegalStateException(former.config().dataDirectory()
                    + " holds a member's data; to stop that member and keep its data in a subdirectory,"
                    + " add --set-aside");
        }
        SystemdUnit service = unit.of(file);
        boolean wasRunning = planned.directory().isSetUp() && service.stop(); // the checks need its ports
        try {
            Preflight preflight = setup.preflight(planned);
            preflight.checkHost();
            cluster.checkMembers(preflight);
            preflight.conclude();
            install(token, planned, cluster);
        } catch (IOException | RuntimeException e) {
            if (wasRunning && planned.directory().isSetUp()) {
                CloseHelper.close(e::addSuppressed, service::resume);
            }
            throw e;
        }
    }

    private void install(JoinToken token, Host planned, JoinClient cluster) throws IOException {
        Closeable lock = setup.lock(planned);
        try (lock) {
            JoinClient.Admitted admitted = cluster.admit();
            planned.directory().beginSetUp(token.id());
            admitted.installCa(planned.directory());
            setup.adopt(admitted.members().get(0).name(), cluster.certificateValidity());
            Host host = setup.write();
            // Restoring nothing sets aside whatever there is, also what an interrupted run has left.
            SetAside.restore(
                    host.config().dataDirectory(),
                    host.config().optional().walDirectory(),
                    staging -> staging.toFile().mkdir());
            setup.complete(host, unit.of(file), admitted.members());
        }
    }

    private JoinToken token() {
        if ((tokenText == null) == (tokenFile == null)) {
            throw new ConfigException("give either a token or --token-file; 'stele token' on a member prints one");
        }
        if (tokenText != null) {
            return JoinToken.parse(tokenText.strip());
        }
        try (InputStream in = tokenFile.equals("-") ? System.in : Files.newInputStream(Path.of(tokenFile))) {
            String text = new String(in.readNBytes(JoinToken.LENGTH_MAX), UTF_8);
            return JoinToken.parse(text.strip().replaceFirst("^stele join ", ""));
        } catch (IOException e) {
            throw new ConfigException("--token-file: cannot read '" + tokenFile + "': "
                    + (e instanceof NoSuchFileException ? "no such file" : e));
        }
    }
}
