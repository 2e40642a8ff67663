package io.stele.transport.peer;

import io.stele.transport.platform.SparseFiles;
import io.stele.transport.platform.UdpOffload;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/** The settings of an {@link AeronPeerLink}. The identity, address and directory are required. */
public final class PeerLinkContext {
    /** The minimum that IPv6 allows, which tunnels and overlay networks therefore carry. */
    public static final int PATH_MTU_DEFAULT = 1280;

    PeerIdentity identity;
    List<PeerAddress> listen;
    List<PeerAddress> advertise = List.of();
    PeerDialer dialer = new PeerDialer(null);
    Predicate<InetSocketAddress> isTcpPortOpen = address -> false;
    NanoClock clock = SystemNanoClock.INSTANCE;
    Path directory;
    Path fallbackDirectory;
    boolean inMemory;
    boolean listensAlone;
    int pathMtu = PATH_MTU_DEFAULT;
    int frameLengthMax = 16 * 1024 * 1024;
    boolean dedicated;
    boolean hasSpareCore;
    /** A peer that is silent for this long counts as disconnected. */
    long livenessNs = TimeUnit.SECONDS.toNanos(1); // tests raise it

    /** How much longer its streams keep their frames. Together, the two cover the timeout of a forwarded request. */
    long graceNs = TimeUnit.SECONDS.toNanos(6); // tests raise it

    long timeoutNs = TimeUnit.SECONDS.toNanos(10); // tests lower it
    int backingPeriodTicks = BufferBacking.PERIOD_TICKS; // tests lower it
    ToLongFunction<File> freeBytes = File::getUsableSpace;
    SparseFiles sparseFiles = SparseFiles.NONE;
    Consumer<String> log = line -> {};
    Consumer<String> info = line -> {};
    UdpOffload offload = UdpOffload.NONE;
    SocketWatcher sockets = (channel, onReadable) -> () -> {};

    public PeerLinkContext identity(PeerIdentity value) {
        identity = value;
        return this;
    }

    /** The addresses to listen on. One port serves all peers. */
    public PeerLinkContext listen(List<PeerAddress> value) {
        listen = value;
        return this;
    }

    /** The addresses at which peers reach this member, if it listens on a wildcard. */
    public PeerLinkContext advertise(List<PeerAddress> value) {
        advertise = value;
        return this;
    }

    /** Connects to the peers' TCP ports, to exchange keys and to see which of their addresses is open. */
    public PeerLinkContext dialer(PeerDialer value) {
        dialer = value;
        isTcpPortOpen = value::isOpen;
        return this;
    }

    /**
     * The directory for Aeron's buffers, preferably in memory. It is deleted at start and close, so it must belong to
     * this process alone. Other users cannot enter it.
     */
    public PeerLinkContext directory(Path value) {
        directory = value;
        return this;
    }

    /**
     * Whether the directory is in memory, where buffers are sparse. On a disk they are allocated when a stream starts,
     * or the stream waits, because writing to a sparse buffer on a full disk would end the process.
     */
    public PeerLinkContext inMemory(boolean value) {
        inMemory = value;
        return this;
    }

    /** Lets buffers in memory take only the pages that their traffic needs. */
    public PeerLinkContext sparseFiles(SparseFiles value) {
        sparseFiles = value;
        return this;
    }

    /** A directory on disk to which buffers in memory move when their file system is nearly full. */
    public PeerLinkContext fallbackDirectory(Path value) {
        fallbackDirectory = value;
        return this;
    }

    /** Bytes of the longest IP packet to a peer, headers included. */
    public PeerLinkContext pathMtu(int value) {
        pathMtu = value;
        return this;
    }

    /**
     * Whether to open the UDP port before there is a peer, so that it answers a joining host's {@link PathCheckPacket}.
     */
    public PeerLinkContext listensAlone(boolean value) {
        listensAlone = value;
        return this;
    }

    public PeerLinkContext frameLengthMax(int value) {
        frameLengthMax = value;
        return this;
    }

    /** Whether there is a peer thread that spins, whatever {@link #spareCore} says. */
    public PeerLinkContext dedicated(boolean value) {
        dedicated = value;
        return this;
    }

    /** Whether a peer thread moves and encrypts the datagrams; else the polling thread does. */
    public PeerLinkContext spareCore(boolean value) {
        hasSpareCore = value;
        return this;
    }

    boolean hasPeerThread() {
        return dedicated || hasSpareCore;
    }

    /** Lets the polling thread sleep until a packet arrives. */
    public PeerLinkContext sockets(SocketWatcher value) {
        sockets = value;
        return this;
    }

    /** Lets one system call move many datagrams. */
    public PeerLinkContext offload(UdpOffload value) {
        offload = value;
        return this;
    }

    /** Receives log lines about normal events. */
    public PeerLinkContext info(Consumer<String> value) {
        info = value;
        return this;
    }

    /** Receives warnings, rate-limited. */
    public PeerLinkContext log(Consumer<String> value) {
        log = value;
        return this;
    }
}
