package io.stele.admin.cli;

import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.JoinToken;
import io.stele.admin.join.Inheritance;
import io.stele.admin.join.JoinClient;
import io.stele.admin.setup.Preflight;
import io.stele.admin.setup.TrialHandshakes;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.protocol.TextFile;
import io.stele.server.directory.SetAside;
import io.stele.settings.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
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
                + " the token. If it fails or is interrupted, run it again. On a member of that"
                + " cluster, it applies its flags.")
final class JoinCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "TOKEN",
            description = "From 'stele init', 'stele token' or 'stele replace'. Other users can see it here,"
                    + " so prefer --token-file.")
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

    @Option(
            names = "--replica",
            description = "Join as a read replica, which serves clients but never votes. That is implied by a"
                    + " replica's token, and on a host whose last member was a replica.")
    private boolean isReplica;

    @Mixin
    private HostSetup setup;

    @Override
    public Integer call() throws IOException, InterruptedException {
        JoinToken token = token();
        Host present = setup.open();
        if (present != null && present.isSetUp() && hasJoined(token, present)) {
            setup.file().print("This host has already joined the cluster, so the token is not used.");
            setup.conclude(setup.reconfigure(null));
        } else {
            setup.conclude(join(token, present));
        }
        return 0;
    }

    /** A copy of a member's host joins under another name, or with {@code --set-aside} at another address. */
    private boolean hasJoined(JoinToken token, Host present) throws IOException {
        if (present.directory().setUpBy().equals(token.id())) {
            return true;
        }
        Host planned = setup.applyFlags();
        if (!planned.config().name().equals(present.config().name())
                || (setsAside && !planned.peerUrl().equals(present.peerUrl()))) {
            return false;
        }
        setup.file().convergence(present).credentials(false);
        return JoinClient.isMember(token, present, setsAside);
    }

    private Host join(JoinToken token, Host present) throws IOException, InterruptedException {
        Host planned = setup.planNewMember(() -> JoinClient.sourceAddress(token));
        JoinClient cluster =
                new JoinClient(token, planned, setup.isNameFixed(), isReplica, present != null && present.wasReplica());
        Host former = present != null && present.hasData() ? present : planned;
        if (former.hasData() && !setsAside) {
            throw new IllegalStateException(former.config().dataDirectory()
                    + " holds a member's data; to stop that member and keep its data in a subdirectory,"
                    + " add --set-aside");
        }
        setup.file()
                .print(
                        switch (cluster.role()) {
                            case VOTER -> "This host joins as a voter.";
                            case STANDBY -> "This host joins as a standby: a read replica with the cluster's keys.";
                            case REPLICA -> "This host joins as a read replica, without the cluster's keys.";
                        });
        Inheritance inherited = cluster.inherit(
                setup.settings(),
                setup.givenFlags(),
                SystemdUnit.account(setup.file().path(), planned),
                setup.file()::warn);
        SystemdUnit service = setup.service();
        Preflight preflight = setup.preflight(planned);
        boolean mustStop = (former.isSetUp() || former.hasData()) && service.isManaged() && service.isRunning(former);
        if (!mustStop) {
            checkPaths(cluster, preflight, former);
        }
        Closeable lock = setup.file().lock(planned);
        try (lock) {
            HostChange.Step trial = () -> {
                inherited.copyFiles(setup.file()::onChange);
                Host wanted = setup.applyFlags(); // the flags take precedence, as they will in a repeated run
                if (cluster.mayReplace() || former.hasData() || inherited.needsTrial()) {
                    preflight.attempt(() -> tryOut(wanted, service));
                }
                if (cluster.mayReplace() && mustStop) {
                    preflight.awaitStop(former);
                }
            };
            HostChange.Step change = () -> {
                if (mustStop) { // the checks need its ports

                    service.stop();
                    checkPaths(cluster, preflight, former);
                }
                setup.keepPreviousFile();
                JoinClient.Admitted admitted = cluster.admit(setup.applyFlags());
                service.keepStopped();
                install(token, planned.directory(), admitted);
            };
            new HostChange(trial, change, () -> service.start(setup.file().member()), service::undoStop).run();
        }
        return setup.file().member();
    }

    private static void checkPaths(JoinClient cluster, Preflight preflight, Host former) throws IOException {
        preflight.checkHost();
        cluster.checkMembers(preflight);
        preflight.conclude();
        if (former.isRunning()) {
            throw new IllegalStateException(
                    "a member still runs in " + former.config().dataDirectory() + "; stop it");
        }
    }

    private void tryOut(Host wanted, SystemdUnit service) throws IOException {
        try {
            setup.file().tryStart(setup.settings().text(), service);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; the cluster is unchanged, and the token is still valid", e);
        }
        TrialHandshakes.tryOutBeforeJoin(wanted);
    }

    private void install(JoinToken token, HostDirectory directory, JoinClient.Admitted admitted) throws IOException {
        directory.beginSetUp(token.id());
        admitted.install(directory, setup.file()::onChange);
        setup.settings().put("name", admitted.members().get(0).name());
        Host host = setup.converge();
        boolean hadData = host.hasData();
        Path oldData = SetAside.nextIn(host.config().dataDirectory());
        SetAside.all(host.config().dataDirectory(), host.config().walDirectory());
        if (hadData) {
            setup.file().onChange("set the data aside in " + oldData);
        }
        setup.finish(host, admitted.members());
    }

    private JoinToken token() {
        if ((tokenText == null) == (tokenFile == null)) {
            throw new ConfigException("give either a token or --token-file; 'stele token' on a member prints one");
        }
        if (tokenText != null) {
            return JoinToken.parse(tokenText);
        }
        try (InputStream in = tokenFile.equals("-") ? System.in : Files.newInputStream(Path.of(tokenFile))) {
            return JoinToken.parse(TextFile.read(in));
        } catch (IOException e) {
            throw new ConfigException("--token-file: cannot read '" + tokenFile + "': "
                    + (e instanceof NoSuchFileException ? "no such file" : e));
        }
    }
}
