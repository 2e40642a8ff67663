package io.stele.admin.cli;

import io.stele.admin.ErrorLine;
import io.stele.admin.ExitCode;
import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Impersonation;
import io.stele.admin.files.Owner;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.lifecycle.ReplicaProgress;
import io.stele.admin.lifecycle.StopRequests;
import io.stele.admin.pod.RunningPod;
import io.stele.admin.setup.ServiceTrial;
import io.stele.admin.systemd.Readiness;
import io.stele.admin.systemd.TrialUnit;
import io.stele.node.Node;
import io.stele.node.platform.MemoryReturn;
import io.stele.node.platform.NameCache;
import io.stele.node.platform.NativeLibraries;
import io.stele.node.platform.ThreadScheduling;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.server.MemberRejectedException;
import io.stele.server.Server;
import io.stele.server.WalDamageException;
import io.stele.server.config.DefaultDataDirectory;
import io.stele.server.config.EtcdFlags;
import io.stele.server.config.Flag;
import io.stele.server.config.FlagClass;
import io.stele.server.config.FlagDefaults;
import io.stele.server.config.FlagValues;
import io.stele.server.config.HelpTopic;
import io.stele.server.config.LaunchSettings;
import io.stele.server.config.ServerOptions;
import io.stele.server.logging.LogOptions;
import io.stele.server.logging.LogSetup;
import io.stele.server.network.ClientListeners;
import io.stele.server.node.agent.FailStop;
import io.stele.settings.ConfigException;
import io.stele.settings.ServerConfig;
import io.stele.settings.Version;
import io.stele.storage.file.Mincore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.transport.platform.DirectMemory;
import io.stele.transport.tls.CheckedCertificates;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.UsageMessageSpec;

/** {@code stele}: the server, and commands that work on a data directory offline. */
@Command(
        name = "stele",
        customSynopsis = {"stele [FLAGS]", "       stele COMMAND [--help]"},
        description = {
            "",
            "Runs one member of Stele, an etcd-compatible distributed key-value store.",
            "",
            "Lists are comma-separated. Durations are written as 300ms, 5s or 1h30m. A flag",
            "such as --data-dir can also come from STELE_DATA_DIR, then from --config-file",
            "or, without a file, from ETCD_DATA_DIR."
        },
        commandListHeading = "%nCommands:%n",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Stopped cleanly.",
            "1:Failed; a restart may help.",
            "2:Invalid flags, configuration file or TLS files.",
            "3:Out of Java heap.",
            "4:The member was removed, or another process has its member ID.",
            "5:The data or the cluster needs a newer release.",
            "70:The storage failed or is damaged; read the log before restarting.",
            "71:Out of disk space, file descriptors, threads or memory; the data is intact."
        },
        versionProvider = VersionText.class,
        sortOptions = false)
public final class Main implements Callable<Integer> {
    /** The log line for a node that is ready. Scripts and tests wait for it. */
    static final String READY = "ready to serve client requests";

    private static final long ENDED_POLL_MS = 500;

    /** Copies of the longest request that the gateway's budgets, the log and the replies can hold together. */
    private static final int REQUESTS_IN_DIRECT_MEMORY = 24;

    @Mixin
    private ServerOptions options;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec command;

    @Mixin
    private LogOptions logOptions;

    @Flag(topic = HelpTopic.OTHER, scope = FlagClass.HOST)
    @CommandLine.Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean help;

    @Flag(topic = HelpTopic.OTHER, scope = FlagClass.HOST)
    @CommandLine.Option(names = "--version", versionHelp = true, description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean version;

    private volatile int exitCode;
    private Readiness readiness;
    private Consumer<Node> onLaunched = node -> {};

    /** Whether the member has stopped only to follow a recovery, and starts again in this process. */
    private boolean isKept;

    /** Whether the member has logged that it follows etcd, and not yet that it is ready. */
    private boolean awaitsTakeOver;

    /** Null unless {@code stele cluster start} runs the member. */
    private RunningPod pod;

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] given) {
        try {
            System.exit(prepareAndRun(withTrial(Subcommands.resolve(given, System.getenv()))));
        } catch (RuntimeException | Error e) {
            if (!isOutOfResources(e)) {
                throw e;
            }
            System.err.println(ErrorLine.of(e.toString(), List.of(given))); // the log may be closed
            System.exit(ExitCode.OUT_OF_RESOURCES);
        }
    }

    /** A trial keeps the unit's own command line, but reads other settings. */
    private static String[] withTrial(String[] args) {
        String file = System.getenv(TrialUnit.VARIABLE);
        return file == null || Subcommands.isFirst(List.of(args))
                ? args
                : Stream.concat(Stream.of(args), Stream.of("--config-file=" + file))
                        .toArray(String[]::new);
    }

    private static int prepareAndRun(String[] args) {
        boolean isServer = !Subcommands.isFirst(List.of(args));
        CompletableFuture<Void> prepared =
                CompletableFuture.runAsync(() -> prepare(isServer), task -> new Thread(task, "stele-set-up").start());
        System.setProperty("picocli.converters.excludes", "java.sql.*"); // no flag needs those classes
        CommandLine commandLine = commandLine(List.of(args));
        prepared.join();
        return run(commandLine, args);
    }

    /** The first of these calls opens every jar, which is slow. So they run in parallel with parsing the flags. */
    private static void prepare(boolean isServer) {
        NameCache.disable();
        NativeLibraries.skipSystemSearch();
        LoggerFactory.getILoggerFactory();
        if (isServer) {
            startDaemon("stele-preload", () -> {
                ClientListeners.preloadFrontEnds();
                OpenJars.keep();
            });
            startDaemon("stele-mincore", Mincore::isAllowed);
        }
    }

    private static void startDaemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Not a constant, which would set up the logging before {@link #main} begins. */
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }

    /** The command with all its flags and subcommands. */
    static CommandLine commandLine() {
        return commandLine(List.of("--help"));
    }

    /** Only the parts that these arguments can use: picocli takes about a millisecond to read each flag. */
    static CommandLine commandLine(List<String> args) {
        CommandLine commandLine;
        if (Subcommands.isFirst(args)) {
            commandLine = new CommandLine(CommandLine.Model.CommandSpec.create().name("stele"));
        } else {
            commandLine = new CommandLine(new Main());
            EtcdFlags.addTo(commandLine.getCommandSpec());
        }
        Subcommands.addTo(commandLine, args);
        commandLine.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, GroupedHelp::render);

        CommandLine.ITypeConverter<Boolean> booleans = FlagValues::parseBoolean;
        commandLine.registerConverter(Boolean.class, booleans);
        commandLine.registerConverter(Boolean.TYPE, booleans);
        // Java 17 crashes while archiving two equal lambdas of an interface as old as picocli's (JDK-8274944).
        CommandLine.ITypeConverter<Integer> integers = FlagValues::parseInt;
        commandLine.registerConverter(Integer.class, integers);
        commandLine.registerConverter(Integer.TYPE, integers);
        commandLine.registerConverter(Long.TYPE, FlagValues::parseLong);
        commandLine.setOverwrittenOptionsAllowed(true); // as in etcd, the last value wins: wrappers append flags
        commandLine.setAllowSubcommandsAsOptionParameters(true); // a member may be called local
        CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF); // or it would warn about each
        commandLine.setParameterExceptionHandler((e, arguments) -> {
            CommandLine failed = e.getCommandLine();
            failed.getErr()
                    .println(ErrorLine.of(located(failed, e), args) + "; see '"
                            + failed.getCommandSpec().qualifiedName() + " --help'");
            return ExitCode.USAGE;
        });
        commandLine.setExecutionExceptionHandler((e, failed, result) -> exitCode(failed, e, args));
        return commandLine;
    }

    /** Runs the command line and returns its exit code. */
    public static int run(String[] args) {
        return run(commandLine(List.of(args)), args);
    }

    /** Runs a pod's member with these flags. */
    static int run(String[] flags, RunningPod pod) {
        CommandLine commandLine = commandLine(List.of(flags));
        Main main = commandLine.getCommand();
        main.onLaunched = pod::onLaunched;
        main.pod = pod;
        return run(commandLine, flags);
    }

    static int run(CommandLine commandLine, String[] args) {
        String[] today = EtcdFlags.today(commandLine.getCommandSpec(), args);
        try {
            if (!Subcommands.isForHost(List.of(args))) {
                commandLine.setDefaultValueProvider(ServerOptions.defaults(System.getenv(), today));
            }
        } catch (ConfigException e) {
            return exitCode(commandLine, e, List.of(args));
        }
        try {
            return Owner.CALLER.call(() -> commandLine.execute(today)); // a host's command changes the thread's account
        } catch (IOException e) {
            return exitCode(commandLine, e, List.of(args));
        }
    }

    private static int exitCode(CommandLine commandLine, Exception e, List<String> args) {
        UnsupportedVersionException unsupported = unsupportedVersion(e);
        Impersonation.explain(e);
        commandLine
                .getErr()
                .println(ErrorLine.of(
                        FileAccess.withNotes(
                                e instanceof ConfigException
                                        ? located(commandLine, e)
                                        : ErrorLine.messageOf(unsupported == null ? e : unsupported),
                                e),
                        args));
        if (unsupported != null) {
            return ExitCode.UNSUPPORTED_VERSION;
        }
        if (e instanceof SnapshotException) {
            return ExitCode.FAILED;
        }
        if (isOutOfResources(e)) {
            return ExitCode.OUT_OF_RESOURCES;
        }
        if (e instanceof ConfigException || e instanceof TlsException) {
            return ExitCode.USAGE;
        }
        if (e instanceof MemberRejectedException) {
            return ExitCode.REMOVED_OR_DUPLICATE;
        }
        return e instanceof StorageException && isStorageFailure(e) ? FailStop.STORAGE_FAILURE : ExitCode.FAILED;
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

    /**
     * Java reports EMFILE and ENFILE only as text, which {@code bin/stele} keeps in English. It reports a page of
     * shared memory that cannot be allocated as an {@link InternalError}.
     */
    private static boolean isOutOfResources(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException storage && storage.kind() == StorageException.Kind.NO_SPACE) {
                return true;
            }
            if (cause instanceof OutOfMemoryError
                    || (cause instanceof InternalError && Server.isSharedMemoryFull())
                    || (cause instanceof IOException
                            && String.valueOf(cause.getMessage()).contains("Too many open files"))) {
                return true;
            }
        }
        return false;
    }

    private static String located(CommandLine commandLine, Exception e) {
        return commandLine.getDefaultValueProvider() instanceof FlagDefaults defaults
                ? defaults.locate(ErrorLine.messageOf(e))
                : ErrorLine.messageOf(e);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        readiness = new Readiness();
        LaunchSettings settings = new LaunchSettings()
                .warmUpTimeoutNs(options.warmUpTimeoutNs())
                .recreatesDirectory(true)
                .onCatchingUp(readiness::onLeader)
                .inviting(() -> pod != null && pod.isInviting());
        ServerConfig config = configure();
        CountDownLatch ended = new CountDownLatch(1);
        try {
            DefaultDataDirectory.claim(config.name(), config.dataDirectory());
            settings.recovers(pod != null && config.cluster().forcesNew()); // a pod has the flag only for a request
            settings.keptMembers(pod == null ? List.of() : pod.keptMembers());
            while (true) {
                int code = options.host().directory() == null
                        ? serve(config, withRequest(config, settings), onLaunched, ended)
                        : serveHost(settings, ended);
                if (!isKept) {
                    return code;
                }
                settings.recovers(false).warmUpTimeoutNs(0);
            }
        } finally {
            LogSetup.close();
            ended.countDown();
        }
    }

    /** Applies the flags that concern the whole process, logs the start, and returns the member's configuration. */
    ServerConfig configure() {
        if (options.earlierBootstrap() != null) {
            command.findOption("--initial-cluster-state").setValue("existing");
        }
        return options.toConfig(this::configureProcess);
    }

    private void configureProcess(ServerConfig config) {
        List<String> ignored = EtcdFlags.ignored(command.commandLine().getParseResult());
        logOptions.apply();
        LogSetup.level(config.logLevel());
        NativeLibraries.chooseDirectory(config.dataDirectory());
        logStart(config);
        options.warnings().forEach(log()::warn);
        Path earlierBootstrap = options.earlierBootstrap();
        if (earlierBootstrap != null && options.host().directory() == null) {
            log().warn(
                            "the data directory is empty, but this host has run a member before, so it only joins an"
                                    + " existing cluster; check that its disk is mounted. To bootstrap a new, empty"
                                    + " cluster, delete {}",
                            earlierBootstrap);
        }
        if (command.commandLine().getDefaultValueProvider() instanceof FlagDefaults defaults) {
            defaults.warnings().forEach(log()::warn);
        }
        if (!ignored.isEmpty()) {
            log().atLevel(ignored.stream().anyMatch(EtcdFlags::changesBehaviour) ? Level.WARN : Level.INFO)
                    .log("ignoring etcd flags that have no effect in Stele: {}", String.join(" ", ignored));
        }
        for (String variable : EtcdFlags.unrecognized(System.getenv(), command)) {
            log().warn("ignoring the unrecognized environment variable {}", variable);
        }
    }

    /** Before the member waits for its cluster, so that the log of one that never gets ready has it too. */
    private static void logStart(ServerConfig config) {
        Logger log = log();
        Runtime runtime = Runtime.getRuntime();
        log.info(
                "starting Stele {} (etcd API {}) as member {}, data directory {}",
                Version.NUMBER,
                Version.ETCD_API,
                config.name(),
                config.dataDirectory().toAbsolutePath());
        log.info(
                "Java {}, {} CPUs, heap limit {} MiB, direct memory limit {} MiB; heartbeat interval {} ms, election"
                        + " timeout {} ms",
                Runtime.version(),
                runtime.availableProcessors(),
                runtime.maxMemory() >> 20,
                DirectMemory.limit() >> 20,
                config.heartbeatIntervalMs(),
                config.electionTimeoutMs());
        long neededBytes = (long) REQUESTS_IN_DIRECT_MEMORY * config.maxRequestBytes();
        if (DirectMemory.limit() < neededBytes) {
            log.warn(
                    "--max-request-bytes {} needs {} MiB of direct memory; concurrent large requests may stop this"
                            + " member: give it more memory, or lower the flag",
                    config.maxRequestBytes(),
                    neededBytes >> 20);
        }
        if (!Mincore.isAllowed()) {
            log.warn("the system call filter forbids mincore, so all requests wait while one reads from the disk;"
                    + " to allow it under systemd, add SystemCallFilter=mincore");
        }
        log.info("client listeners {}, advertised as {}", config.listenClientUrls(), config.advertiseClientUrls());
        if (config.cluster().isListening()) {
            log.info("peer listeners {} (TCP and UDP)", config.cluster().listenPeerUrls());
        }
    }

    /** For a member that was installed by hand, after {@code stele recover}. */
    private LaunchSettings withRequest(ServerConfig config, LaunchSettings settings) throws IOException {
        if (HostLifecycle.hasRequest(config.dataDirectory())) {
            new HostLifecycle(HostFile.hostOf(command.commandLine())).takeRecoveryRequest(settings);
        }
        return settings;
    }

    static void tryOut(Host host) throws IOException {
        NativeLibraries.chooseDirectory(host.config().dataDirectory());
        ServiceTrial.run(
                host,
                flags -> launch(HostFile.changed(host, flags).config(), new LaunchSettings())
                        .close());
    }

    /** A member with {@code --host-dir} never bootstraps, whatever its other flags say. */
    private int serveHost(LaunchSettings settings, CountDownLatch ended) throws IOException, InterruptedException {
        Host host = HostFile.hostOf(command.commandLine());
        if (System.getenv(TrialUnit.VARIABLE) != null) {
            log().info("this start is a trial of new settings, with scratch data");
            tryOut(host);
            return 0;
        }
        try (RunningHost running = new RunningHost(host)) {
            HostLifecycle lifecycle = new HostLifecycle(host);
            lifecycle.takeRecoveryRequest(settings.onOpened(running::onOpened));
            settings.hasClusterKeys(!host.isKeyless());
            command.findOption("--initial-cluster").setValue(lifecycle.awaitStart());
            command.findOption("--initial-cluster-state").setValue("existing");
            return serve(options.fromFlags(), settings, onLaunched.andThen(running::onLaunched), ended);
        }
    }

    private int serve(ServerConfig config, LaunchSettings settings, Consumer<Node> listener, CountDownLatch ended)
            throws InterruptedException {
        CountDownLatch stopRequested = new CountDownLatch(1);

        boolean hasPeers = config.cluster().isListening();
        if (hasPeers) {
            ThreadScheduling.deferStartUpAndCompilers(); // other members may be serving clients on the same CPUs
        }
        Server server = launch(config, settings);
        readiness.onLaunched();
        Thread hook = new Thread(() -> stopGracefully(stopRequested, ended));
        Runtime.getRuntime().addShutdownHook(hook);
        isKept = false;
        StopRequests stopRequests = new StopRequests();
        try (server;
                stopRequests) {
            if (hasPeers && pod == null && (options.host().directory() != null || readiness.isSupervised())) {
                stopRequests.onLaunched(server.node());
                stopRequests.listen(config.dataDirectory());
            }
            listener.accept(server.node());
            try {
                if (server.awaitWarmUp(() -> stopRequested.getCount() == 0)) {
                    announce(server);
                    if (!hasPeers) {
                        ThreadScheduling.deferStartUpAndCompilers(); // it loads a library, which would delay the start
                    }
                }
            } catch (UncheckedIOException e) {
                log().error("stopping: {}", e.getMessage());
                exitCode = ExitCode.FAILED;
                return exitCode;
            }
            MemoryReturn memory = new MemoryReturn(System.nanoTime());
            ReplicaProgress progress = new ReplicaProgress(config.dataDirectory());
            while (!server.isRemoved()
                    && !server.isClone()
                    && !stopRequested.await(ENDED_POLL_MS, TimeUnit.MILLISECONDS)) {
                memory.poll(System.nanoTime());
                progress.record(server.node());
                if (awaitsTakeOver && !server.node().status().followsEtcd()) {
                    announce(server);
                }
            }
            exitCode = server.isClone() ? ExitCode.REMOVED_OR_DUPLICATE : 0;
            isKept = server.node().isKept() && stopRequested.getCount() > 0;
            if (isKept) {
                log().info("restarting the member: the cluster was recovered, and has kept this member");
                Runtime.getRuntime().removeShutdownHook(hook);
                return exitCode;
            }
            log().info(reason(server));
            readiness.onStopping();
        } catch (RuntimeException | Error e) {
            halt("shutdown", e);
        }
        log().info("stopped");
        return exitCode;
    }

    private void announce(Server server) {
        awaitsTakeOver = server.node().status().followsEtcd();
        if (awaitsTakeOver) {
            log().info(
                            "this member follows etcd, and serves no clients on {} until 'stele migrate take-over'",
                            server.clientUrls());
            readiness.onServing();
            return;
        }
        log().info("serving client requests on {}", server.clientUrls());
        if (!server.httpUrls().isEmpty()) {
            log().info("serving HTTP requests on {}", server.httpUrls());
        }
        if (!server.metricsUrls().isEmpty()) {
            log().info("serving health and metrics on {}", server.metricsUrls());
        }
        log().info(READY);
        readiness.onServing();
    }

    /** An error would leave the threads that did start running, and so the process alive without serving. */
    static Server launch(ServerConfig config, LaunchSettings settings) {
        if (config.clientTls().hasCertificate() || config.peerTls().hasCertificate()) {
            CheckedCertificates.install(); // it loads every security provider
        }
        try {
            return Server.launch(config, Main::halt, settings);
        } catch (Error e) {
            halt("start-up", e);
            throw e;
        }
    }

    private static String reason(Server server) {
        if (server.isClone()) {
            return "stopping: another process is running with this member's ID";
        }
        return server.isRemoved()
                ? "stopping: this member has been removed from its cluster"
                : "stopping: received a termination signal";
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

    /** The exit code for a failure. Supervisors do not restart a member after a storage failure. */
    static int exitCode(Throwable cause) {
        if (unsupportedVersion(cause) != null) {
            return ExitCode.UNSUPPORTED_VERSION;
        }
        if (isOutOfResources(cause)) {
            return ExitCode.OUT_OF_RESOURCES;
        }
        return isStorageFailure(cause) ? FailStop.STORAGE_FAILURE : ExitCode.FAILED;
    }

    /** The JVM reports a mapped block that the disk cannot read as an {@link InternalError}. */
    private static boolean isStorageFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof WalDamageException) {
                return false; // a restart repairs it
            }
            if (cause instanceof InternalError
                    || (cause instanceof StorageException storage && storage.kind() != StorageException.Kind.FOREIGN)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Halts at once: after a failed fsync, no code may run that could acknowledge, write or clean up. The first failure
     * decides the exit code, because later ones may only be its consequences.
     */
    private static synchronized void halt(String agent, Throwable cause) {
        Logger log = log();
        UnsupportedVersionException unsupported = unsupportedVersion(cause);
        if (unsupported != null) {
            log.error("stopping: {}", unsupported.getMessage());
        } else if (isOutOfResources(cause)) {
            log.error(
                    "stopping: {} ran out of disk space, file descriptors, threads or memory; the data is intact: free"
                            + " some or raise the limit, and restart: {}",
                    agent,
                    cause.toString(),
                    cause);
        } else {
            log.error("stopping: {} failed: {}", agent, cause.toString(), cause);
        }
        LogSetup.close(); // other threads keep running meanwhile, but hit the same failure
        Runtime.getRuntime().halt(exitCode(cause));
    }
}
