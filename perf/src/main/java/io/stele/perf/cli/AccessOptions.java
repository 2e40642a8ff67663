package io.stele.perf.cli;

import io.stele.perf.load.Access;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The TLS and authentication options, with etcdctl's names. */
final class AccessOptions {
    @Option(
            names = "--cacert",
            order = 100,
            paramLabel = "FILE",
            description = "Use TLS and verify servers with this CA bundle.")
    private Path caFile;

    @Option(
            names = "--cert",
            order = 101,
            paramLabel = "FILE",
            description = "Use TLS and present this client certificate.")
    private Path certFile;

    @Option(names = "--key", order = 102, paramLabel = "FILE", description = "Private key of --cert.")
    private Path keyFile;

    @Option(
            names = "--insecure-skip-tls-verify",
            order = 103,
            description = "Use TLS and accept any server certificate.")
    private boolean skipsVerification;

    @Option(names = "--user", order = 104, paramLabel = "NAME[:PASSWORD]", description = "Log in as this user.")
    private String user;

    @Option(
            names = "--password",
            order = 105,
            paramLabel = "TEXT",
            defaultValue = "${env:STELE_BENCH_PASSWORD}",
            description = "Password of --user. Default: the variable STELE_BENCH_PASSWORD")
    private String password;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    Access toAccess() {
        if ((certFile == null) != (keyFile == null)) {
            throw new ParameterException(command.commandLine(), "--cert and --key must be given together");
        }
        boolean hasHttpsEndpoint = command.options().stream()
                .filter(option -> option.longestName().endsWith("endpoints"))
                .flatMap(option -> option.originalStringValues().stream())
                .anyMatch(value -> value.contains("https://"));
        boolean usesTls = hasHttpsEndpoint || caFile != null || certFile != null || skipsVerification;
        Access access = new Access(usesTls, caFile, certFile, keyFile, skipsVerification, user, password);
        if (user == null || password != null) {
            return access;
        }
        int colon = user.indexOf(':');
        if (colon <= 0) {
            throw new ParameterException(command.commandLine(), "--user needs NAME:PASSWORD, or --password");
        }
        return access.as(user.substring(0, colon), user.substring(colon + 1));
    }
}
