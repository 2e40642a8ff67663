package io.stele.server.cli;

import io.stele.server.NoPlaceException;
import io.stele.server.Server;
import io.stele.server.config.ConfigException;
import io.stele.server.config.EtcdFlags;
import io.stele.server.config.GoBoolean;
import io.stele.server.config.ServerConfig;
import io.stele.server.config.ServerOptions;
import io.stele.server.node.agent.FailStop;
import io.stele.server.node.member.WentBackException;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.transport.snapshot.SnapshotException;
import io.stele.transport.tls.TlsException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code stele}: the server, and commands that work on a data directory offline. */
@Command(
        name = "stele",
        description = "Runs one Stele node: a durable key-value store with history.",
        subcommands = {
            LocalCommand.class,
            CheckCommand.class,
            SnapshotCommand.class,
            ImportCommand.class,
            RehearseCommand.class
        },
        versionProvider = VersionText.class,
        sortOptions = false)
public final class Main implements Callable<Integer> {
    static final int USAGE = 2;

    /**
     * Another process is this member, or the cluster has removed it: supervisors do not start it again. Not 3:
     * Java ends a process with that when it has run out of memory, and such a one is to come back.
     */
    static final int NO_PLACE = 4;

    /** The data or the cluster is newer than this release. Restarting does not help: run a newer release. */
    static final int UNSUPPORTED_VERSION = 5;

    /** What the log says when the node serves; others wait for it. */
    static final String READY = "ready to serve client requests";

    static final int FAILED = 1;

    private static final long ENDED_POLL_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Main.class);

    @Mixin
    private ServerOptions options;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec command;

    @CommandLine.Option(
            names = "--log-format",
            defaultValue = "console",
            description = "console, or json: one object a line, as etcd writes them (default: ${DEFAULT-VALUE}).")
    private String logFormat;

    @CommandLine.Option(
            names = "--log-outputs",
            defaultValue = "default",
            description = "Where the log goes: stderr, which is the default, stdout, or files; comma-separated.")
    private String logOutputs;

    @CommandLine.Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean help;

    @CommandLine.Option(names = "--version", versionHelp = true, description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean version;

    private volatile int exitCode;

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] args) {
        System.exit(run(args));
    }

    /** The command with all its flags and subcommands. */
    static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new Main());
        EtcdFlags.addTo(commandLine.getCommandSpec());

        CommandLine.ITypeConverter<Boolean> booleans = GoBoolean::parse;
        commandLine.registerConverter(Boolean.class, booleans);
        commandLine.registerConverter(Boolean.TYPE, booleans);
        commandLine.setOverwrittenOptionsAllowed(true); // the last one counts, as etcd has it: wrappers append theirs
        commandLine.setAllowSubcommandsAsOptionParameters(true); // a member may be called local
        CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF); // or it would warn about each
        commandLine.setParameterExceptionHandler((e, arguments) -> {
            e.getCommandLine().getErr().println("stele: " + firstLine(e) + "; see 'stele --help'");
            return USAGE;
        });
        commandLine.setExecutionExceptionHandler((e, failed, result) -> exitCode(failed, e));
        return commandLine;
    }

    /** Runs the command line and returns its exit code. */
    public static int run(String[] args) {
        CommandLine commandLine = commandLine();
        String[] today = EtcdFlags.today(commandLine.getCommandSpec(), args);
        try {
            commandLine.setDefaultValueProvider(ServerOptions.defaults(System.getenv(), today));
        } catch (ConfigException e) {
            return exitCode(commandLine, e);
        }
        return commandLine.execute(today);
    }

    private static int exitCode(CommandLine commandLine, Exception e) {
        UnsupportedVersionException unsupported = unsupportedVersion(e);
        commandLine.getErr().println("stele: " + firstLine(unsupported == null ? e : unsupported));
        if (unsupported != null) {
            return UNSUPPORTED_VERSION;
        }
        if (e instanceof SnapshotException) {
            return FAILED;
        }
        if (e instanceof ConfigException || e instanceof TlsException) {
            return USAGE;
        }
        if (e instanceof NoPlaceException) {
            return NO_PLACE;
        }
        return e instanceof StorageException storage && storage.kind() != StorageException.Kind.FOREIGN
                ? FailStop.STORAGE_FAILURE
                : FAILED;
    }

    /** The version error among the causes of a failure, or null. */
    private static UnsupportedVersionException unsupportedVersion(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnsupportedVersionException unsupported) {
                return unsupported;
            }
        }
        return null;
    }

    private static String firstLine(Exception e) {
        String message = e.getMessage() == null ? e.toString() : e.getMessage();
        return message.lines().findFirst().orElse(message);
    }

    @Override
    public Integer call() throws InterruptedException {
        ServerConfig config = options.toConfig();
        if (!logFormat.matches("console|json")) {
            throw new ConfigException("--log-format must be console or json, got '" + logFormat + "'");
        }
        List<String> ignored = EtcdFlags.ignored(command.commandLine().getParseResult());
        LogSetup.to(logOutputs, logFormat.equals("json"));
        LogSetup.level(config.logLevel());
        if (!ignored.isEmpty()) {
            LOG.warn("flags of etcd's that have no meaning here: {}", String.join(" ", ignored));
        }
        for (String variable : EtcdFlags.unrecognized(System.getenv(), command)) {
            LOG.warn("unrecognized environment variable {}", variable);
        }
        CountDownLatch ended = new CountDownLatch(1);
        try {
            return serve(config, ended);
        } finally {
            LogSetup.close();
            ended.countDown();
        }
    }

    private int serve(ServerConfig config, CountDownLatch ended) throws InterruptedException {
        CountDownLatch stopRequested = new CountDownLatch(1);
        Server server = Server.launch(config, Main::halt);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopGracefully(stopRequested, ended)));
        try (server) {
            LOG.info("serving client requests on {}", server.clientUrls());
            if (!server.httpUrls().isEmpty()) {
                LOG.info("serving HTTP/1.1 on {} alone", server.httpUrls());
            }
            if (!server.metricsUrls().isEmpty()) {
                LOG.info("serving health and metrics on {}", server.metricsUrls());
            }
            LOG.info(READY);
            while (!server.isRemoved()
                    && !server.isClone()
                    && !stopRequested.await(ENDED_POLL_MS, TimeUnit.MILLISECONDS)) {
                // until it is time
            }
            exitCode = server.isClone() ? NO_PLACE : 0;
            LOG.info(reason(server));
        } catch (RuntimeException | Error e) {
            halt("shutdown", e);
        }
        LOG.info("stopped");
        return exitCode;
    }

    private static String reason(Server server) {
        if (server.isClone()) {
            return "another process is this member: stopping";
        }
        return server.isRemoved() ? "this member has been removed from its cluster: stopping" : "stopping";
    }

    /** On SIGTERM and SIGINT: lets {@link #call} close everything, then ends the process. */
    private void stopGracefully(CountDownLatch stopRequested, CountDownLatch ended) {
        stopRequested.countDown();
        try {
            ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        Runtime.getRuntime().halt(exitCode);
    }

    /** Supervisors do not start a member again whose storage has failed. */
    static int exitCode(Throwable cause) {
        if (unsupportedVersion(cause) != null) {
            return UNSUPPORTED_VERSION;
        }
        return cause instanceof WentBackException ? FAILED : FailStop.STORAGE_FAILURE;
    }

    /** Rule R2: after a failed force nothing may run that could acknowledge, write or tidy up. */
    private static void halt(String agent, Throwable cause) {
        UnsupportedVersionException unsupported = unsupportedVersion(cause);
        if (unsupported == null) {
            LOG.error("{} failed, the node stops: {}", agent, cause.toString(), cause);
        } else {
            LOG.error("stopping: {}", unsupported.getMessage());
        }
        LogSetup.close(); // meanwhile others run: what has failed fails them as well
        Runtime.getRuntime().halt(exitCode(cause));
    }
}
