package io.stele.transport.peer;

import io.aeron.Aeron;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.PublicationErrorFrameHandler;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.reports.LossReportUtil;
import io.aeron.exceptions.StorageSpaceException;
import io.aeron.logbuffer.FrameDescriptor;
import io.stele.protocol.DirectoryTree;
import io.stele.protocol.PrivateFiles;
import io.stele.transport.platform.MountTable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * The embedded media driver and its client, configured for members that send heartbeats every few dozen milliseconds.
 *
 * <p>The streams to a silent peer take no more frames after one second. Those from it end only after seven, so a
 * shorter pause or outage loses no frame. A peer that restarts at the same address is received at once, even if its old
 * streams still exist. A pause of this process never ends the driver: it has no other client, so its client timeout is
 * a day.
 */
final class PeerDriver implements AutoCloseable {
    /**
     * The limit of incoming streams of one kind: an old and a new process for each of the maximum number of members.
     */
    static final int SESSIONS_MAX = 64;

    /** The most bytes that a peer may send beyond those that have been polled. The same in every release. */
    static final int WINDOW_MAX = 1024 * 1024;

    private static final long TIMEOUT_MS = TimeUnit.DAYS.toMillis(1);

    private static final int FIRST_STREAM_ID = 1;
    private static final int URGENT_TERM_LENGTH = 256 * 1024;
    private static final int BULK_TERM_LENGTH = 4 * 1024 * 1024;
    private static final int IPV6_AND_UDP_HEADER_LENGTH = 48;
    private static final int SOCKET_BUFFER_MAX = 2 * 1024 * 1024;
    private static final int CONTROL_BUFFER_LENGTH = 1024 * 1024;

    /** Aeron's minimum, for 8,192 counters. Their files take five times as much. */
    private static final int COUNTERS_LENGTH = 1024 * 1024;

    /** Space for the driver's own files, which it maps and writes without checking for free space. */
    private static final long FREE_BYTES_MIN = 16L * 1024 * 1024;

    private final Path directory;
    private final MediaDriver driver;
    private final DriverSockets sockets;
    private final DriverRunner runner;
    private final Aeron aeron;

    private PeerDriver(
            Path directory,
            MediaDriver driver,
            DriverSockets sockets,
            DriverRunner runner,
            Aeron.Context clientContext) {
        this.directory = directory;
        this.driver = driver;
        this.sockets = sockets;
        this.runner = runner;
        AgentInvoker commands = new AgentInvoker(clientContext.errorHandler(), null, new CommandAgent(runner));
        commands.start();
        aeron = Aeron.connect(clientContext.driverAgentInvoker(commands));
    }

    static PeerDriver launch(
            PeerLinkContext context,
            DatagramLayer layer,
            ErrorHandler errorHandler,
            PublicationErrorFrameHandler refusals)
            throws IOException {
        // Errors that overflow the driver's log would go to standard error each time. The link logs them itself.
        if (System.getProperty(CommonContext.FALLBACK_LOGGER_PROP_NAME) == null) {
            System.setProperty(CommonContext.FALLBACK_LOGGER_PROP_NAME, "no_op");
        }
        DirectoryTree.delete(context.directory); // left by a killed process
        long freeBytes = context.directory.toAbsolutePath().getParent().toFile().getUsableSpace();
        if (freeBytes < FREE_BYTES_MIN) {
            throw new StorageSpaceException("not enough space for peer buffers in " + context.directory + ": "
                    + freeBytes + " bytes free, " + FREE_BYTES_MIN + " needed");
        }
        PrivateFiles.createDirectory(context.directory); // fails if another user has created it meanwhile
        Map<Integer, DatagramChannel> wildcards = new HashMap<>();
        EpochClock clock = steadyClock();
        DriverSockets sockets =
                new DriverSockets(context.hasPeerThread() ? (channel, onReadable) -> () -> {} : context.sockets);
        layer.sockets(sockets);
        MediaDriver driver = null;
        DriverRunner runner = null;
        try {
            driver = MediaDriver.launch(driverContext(context, errorHandler)
                    .epochClock(clock)
                    .unicastFeedbackDelayGenerator(layer.nakTimer())
                    .receiveChannelEndpointSupplier((channel, dispatcher, status, own) ->
                            new PeerReceiveEndpoint(channel, dispatcher, status, own, wildcards, layer))
                    .sendChannelEndpointSupplier(
                            (channel, status, own) -> new PeerSendEndpoint(channel, status, own, layer)));
            fillLossReport(context);
            Aeron.Context clientContext = new Aeron.Context()
                    .aeronDirectoryName(buffersIn(context.directory).toString())
                    .epochClock(clock)
                    .errorHandler(errorHandler)
                    .publicationErrorFrameHandler(refusals)
                    .driverTimeoutMs(TIMEOUT_MS) // the driver's heartbeat looks stale right after a process pause
                    .useConductorAgentInvoker(true);

            runner = context.hasPeerThread()
                    ? PeerThread.start(driver.sharedAgentInvoker(), layer, sockets, context)
                    : new DriverRunner.Inline(driver.sharedAgentInvoker(), layer, sockets);
            return new PeerDriver(context.directory, driver, sockets, runner, clientContext);
        } catch (Exception | OutOfMemoryError e) { // the host may refuse the thread
            CloseHelper.closeAll(runner, driver, sockets);
            DirectoryTree.delete(context.directory);
            throw e;
        }
    }

    /** Aeron creates its own directory with the default permissions, so that one lies within a private one. */
    static Path buffersIn(Path directory) {
        return directory.resolve("aeron");
    }

    /** The driver and its client time each other out by this clock, so it must not follow steps of the wall clock. */
    private static EpochClock steadyClock() {
        long startMs = System.currentTimeMillis();
        long startNs = System.nanoTime();
        return () -> startMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    /** The file is mapped but sparse, so on a full disk the first packet loss would end the process. */
    private static void fillLossReport(PeerLinkContext context) {
        Path report = buffersIn(context.directory).resolve(LossReportUtil.LOSS_REPORT_FILE_NAME);
        try (FileChannel file = FileChannel.open(report, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate((int) file.size());
            while (zeros.hasRemaining()) {
                file.write(zeros);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot allocate " + report, e);
        }
    }

    private static MediaDriver.Context driverContext(PeerLinkContext context, ErrorHandler errorHandler) {
        int receiveBuffer = grantedReceiveBuffer();
        return new MediaDriver.Context()
                .aeronDirectoryName(buffersIn(context.directory).toString())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .warnIfDirectoryExists(false)
                .threadingMode(ThreadingMode.INVOKER)
                .asyncExecutorEnabled(false)
                .errorHandler(errorHandler)
                .streamSessionLimit(SESSIONS_MAX)
                // Allocating them would stall the node thread for a millisecond per megabyte.
                .termBufferSparseFile(context.inMemory)
                .performStorageChecks(MountTable.lists(context.directory))
                .lowStorageWarningThreshold(0)
                .counterValuesBufferLength(COUNTERS_LENGTH)
                .socketRcvbufLength(receiveBuffer)
                .socketSndbufLength(Math.min(SOCKET_BUFFER_MAX, grantedSendBuffer()))
                .initialWindowLength(Math.min(WINDOW_MAX, receiveBuffer))
                .conductorBufferLength(CONTROL_BUFFER_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)
                .imageLivenessTimeoutNs(context.livenessNs + context.graceNs)
                .publicationConnectionTimeoutNs(context.livenessNs)
                .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(200))
                .statusMessageTimeoutNs(TimeUnit.MILLISECONDS.toNanos(100))
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(50))
                .untetheredWindowLimitTimeoutNs(TimeUnit.MILLISECONDS.toNanos(300))
                .untetheredRestingTimeoutNs(TimeUnit.MILLISECONDS.toNanos(500))
                .clientLivenessTimeoutNs(TimeUnit.DAYS.toNanos(1))
                .publicationUnblockTimeoutNs(TimeUnit.DAYS.toNanos(2));
    }

    /** The receive buffer that the kernel grants, which bounds the window. */
    private static int grantedReceiveBuffer() {
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_MAX);
            return Math.min(SOCKET_BUFFER_MAX, socket.getOption(StandardSocketOptions.SO_RCVBUF));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a UDP socket", e);
        }
    }

    private static int grantedSendBuffer() {
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_MAX);
            return socket.getOption(StandardSocketOptions.SO_SNDBUF);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a UDP socket", e);
        }
    }

    static ChannelUriStringBuilder channel(InetSocketAddress address) {
        return new ChannelUriStringBuilder().media("udp").endpoint(PeerTarget.endpoint(address));
    }

    static int streamId(StreamKind streamKind) {
        return FIRST_STREAM_ID + streamKind.code();
    }

    /** Null for an unknown stream ID. */
    static StreamKind streamKind(int streamId) {
        return StreamKind.of(streamId - FIRST_STREAM_ID);
    }

    /** The same in every release. */
    static int termLength(StreamKind streamKind) {
        return streamKind == StreamKind.URGENT ? URGENT_TERM_LENGTH : BULK_TERM_LENGTH;
    }

    /** The longest UDP payload that needs no IP fragments. */
    static int datagramLength(int pathMtu) {
        return (pathMtu - IPV6_AND_UDP_HEADER_LENGTH) & -FrameDescriptor.FRAME_ALIGNMENT;
    }

    Aeron aeron() {
        return aeron;
    }

    DriverRunner runner() {
        return runner;
    }

    /** Call before each poll of the streams. Returns the work count of Aeron's client. */
    int poll(boolean mayRelyOnWait) {
        runner.poll(mayRelyOnWait);
        return aeron.conductorAgentInvoker().invoke();
    }

    /**
     * Whether the driver must be relaunched. Without its directory it cannot start new streams, and the system may
     * delete that, for example when it clears a user's shared memory at logout.
     */
    boolean isDead() {
        return aeron.isClosed() || !driver.context().aeronDirectory().exists();
    }

    /** Writing to a sparse buffer on a full file system would stop the process. */
    boolean isLowOnSpace(ToLongFunction<File> freeBytes) {
        return freeBytes.applyAsLong(driver.context().aeronDirectory()) < 2 * FREE_BYTES_MIN;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(runner, aeron, driver, sockets, () -> DirectoryTree.delete(directory));
    }

    /** Aeron's client runs this while it waits for the answer to a command, which is rare. */
    private record CommandAgent(DriverRunner runner) implements Agent {
        @Override
        public int doWork() {
            runner.runCommand();
            return 1;
        }

        @Override
        public String roleName() {
            return "peer-commands";
        }
    }
}
