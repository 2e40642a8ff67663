package peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NoOpLock;

/**
 * A member of Aeron Cluster whose state is a hash map, without history or snapshots. It has four threads: the driver,
 * the archive, the consensus module and the service. An entry commits once the archives of a quorum have synced it.
 */
final class AeronMember implements ClusteredService {
    /** Aeron's level for {@code fdatasync}. Its default, 0, leaves the log in the page cache. */
    private static final int SYNC_DATA = 1;

    private final Map<String, byte[]> values = new HashMap<>();
    private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
    private Cluster cluster;

    /** The arguments are this member's index, its directory, and the hosts of all members. */
    public static void main(String[] args) throws Exception {
        int index = Integer.parseInt(args[0]);
        File clusterDirectory = new File(args[1], "cluster");
        String members = IntStream.range(0, args.length - 2)
                .mapToObj(i -> "%d,%2$s:2379,%2$s:2380,%2$s:2381,%2$s:2382,%2$s:2383".formatted(i, args[i + 2]))
                .collect(Collectors.joining("|"));
        String host = "aeron:udp?endpoint=" + args[index + 2];
        String buffers = "/dev/shm/aeron-peer-" + index;

        AeronSettings.launchDriver(buffers, ThreadingMode.SHARED);
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(buffers)
                .archiveDir(new File(args[1], "archive"))
                .controlChannel(host + ":2383")
                .replicationChannel(host + ":0")
                .fileSyncLevel(SYNC_DATA)
                .catalogFileSyncLevel(SYNC_DATA)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(AeronSettings::idleStrategy)
                .errorHandler(Throwable::printStackTrace);
        Archive.launch(archive);
        AeronArchive.Context archiveClient = new AeronArchive.Context()
                .aeronDirectoryName(buffers)
                .lock(NoOpLock.INSTANCE)
                .controlRequestChannel(archive.localControlChannel())
                .controlResponseChannel(archive.localControlChannel());
        ConsensusModule.launch(new ConsensusModule.Context()
                .aeronDirectoryName(buffers)
                .archiveContext(archiveClient.clone())
                .clusterDir(clusterDirectory)
                .clusterMemberId(index)
                .clusterMembers(members)
                .ingressChannel(AeronSettings.CHANNEL)
                .logChannel("aeron:udp?term-length=8m")
                .replicationChannel(host + ":0")
                .fileSyncLevel(SYNC_DATA)
                .idleStrategySupplier(AeronSettings::idleStrategy)
                .errorHandler(Throwable::printStackTrace));
        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(buffers)
                .archiveContext(archiveClient.clone())
                .clusterDir(clusterDirectory)
                .clusteredService(new AeronMember())
                .idleStrategySupplier(AeronSettings::idleStrategy)
                .errorHandler(Throwable::printStackTrace));
        Thread.currentThread().join();
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        int keyLength = buffer.getInt(offset + AeronSettings.KEY_LENGTH_OFFSET);
        String key = buffer.getStringWithoutLengthAscii(offset + AeronSettings.KEY_OFFSET, keyLength);
        int valueOffset = AeronSettings.KEY_OFFSET + keyLength;
        byte[] value = values.get(key);
        int replyLength = Long.BYTES;
        if (length > valueOffset) {
            if (value == null || value.length != length - valueOffset) {
                value = new byte[length - valueOffset];
                values.put(key, value);
            }
            buffer.getBytes(offset + valueOffset, value);
        } else if (value != null) {
            reply.putBytes(Long.BYTES, value);
            replyLength += value.length;
        }
        reply.putLong(0, buffer.getLong(offset));
        cluster.idleStrategy().reset();
        while (session != null && isFull(session.offer(reply, 0, replyLength))) {
            cluster.idleStrategy().idle();
        }
    }

    private static boolean isFull(long result) {
        return result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
    }

    @Override
    public void onStart(Cluster started, Image snapshot) {
        cluster = started;
    }

    /** The script waits for this line. */
    @Override
    public void onRoleChange(Cluster.Role role) {
        System.out.println(role);
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {
        throw new UnsupportedOperationException("the benchmark asks for no snapshot");
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onTerminate(Cluster ended) {}
}
