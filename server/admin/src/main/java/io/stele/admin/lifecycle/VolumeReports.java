package io.stele.admin.lifecycle;

import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.admin.lifecycle.rules.VolumeReport;
import io.stele.protocol.PrintableText;
import io.stele.server.inquiry.AdminConnection;
import io.stele.settings.ListenUrl;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A waiting pod reports on its volume, at the UDP peer port that its member does not use yet. The TCP port stays
 * closed, so members and surveys see that no member runs. A lost datagram only makes a recovery refuse.
 *
 * <pre>
 *  request:  MAGIC, nonce, the pod's peer URL, zeros up to LENGTH, so that no reply is longer than its request
 *  reply:    nonce, the fields of {@link VolumeReport}
 * </pre>
 *
 * <p>Like a refused connection, a report is not authenticated. It only answers an operator's command.
 */
public final class VolumeReports implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeReports.class);

    /** "stelevol" in ASCII. */
    private static final long MAGIC = 0x7374656c65766f6cL;

    private static final int LENGTH = 1_200;
    private static final int TIMEOUT_MS = 1_000;
    private static final int ATTEMPT_COUNT = 3;

    private final DatagramSocket socket;
    private final String peerUrl;
    private volatile VolumeReport report;

    public VolumeReports(InetSocketAddress listen, ListenUrl peerUrl) throws IOException {
        this.peerUrl = peerUrl.toString();
        socket = new DatagramSocket(listen);
        Daemons.start("volume-reports", this::serve);
    }

    /** With null, the pod does not answer. */
    public void publish(VolumeReport value) {
        report = value;
    }

    @Override
    public void close() {
        socket.close();
    }

    /** The report of the pod with this peer URL; null if it gives none. */
    static VolumeReport ask(ListenUrl pod) {
        for (int attempt = 0; attempt < ATTEMPT_COUNT; attempt++) {
            try (DatagramSocket socket = new DatagramSocket()) {
                long nonce = new SecureRandom().nextLong();
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                DataOutputStream out = new DataOutputStream(bytes);
                out.writeLong(MAGIC);
                out.writeLong(nonce);
                out.writeUTF(pod.toString());
                socket.connect(new InetSocketAddress(pod.host(), pod.port()));
                socket.setSoTimeout(TIMEOUT_MS);
                DatagramPacket packet = new DatagramPacket(Arrays.copyOf(bytes.toByteArray(), LENGTH), LENGTH);
                socket.send(packet);
                DataInputStream in = receive(socket, packet);
                if (in.readLong() == nonce) {
                    return decode(in);
                }
            } catch (IOException e) {
                LOG.debug("no volume report from {}: {}", pod, e.toString());
            }
        }
        return null;
    }

    private void serve() {
        while (!socket.isClosed()) {
            DatagramPacket packet = new DatagramPacket(new byte[LENGTH], LENGTH);
            try {
                DataInputStream in = receive(socket, packet);
                VolumeReport current = report;
                if (current != null && packet.getLength() == LENGTH && in.readLong() == MAGIC) {
                    packet.setData(encode(in.readLong(), current));
                    if (in.readUTF().equals(peerUrl) && packet.getLength() <= LENGTH) {
                        socket.send(packet);
                    }
                }
            } catch (IOException e) {
                LOG.debug("cannot answer a request for the volume report: {}", e.toString());
            }
        }
    }

    private static DataInputStream receive(DatagramSocket socket, DatagramPacket packet) throws IOException {
        socket.receive(packet);
        return new DataInputStream(new ByteArrayInputStream(packet.getData(), 0, packet.getLength()));
    }

    private static byte[] encode(long nonce, VolumeReport report) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(nonce);
        out.writeByte(report.voters().size());
        for (ListedMember voter : report.voters()) {
            out.writeLong(voter.id());
            out.writeUTF(voter.name());
        }
        out.writeLong(report.clusterId());
        out.writeLong(report.memberId());
        out.writeUTF(report.peerUrl());
        out.writeLong(report.lastTerm());
        out.writeLong(report.lastIndex());
        out.writeLong(report.timelineId().id());
        out.writeByte(report.timelineId().status().code());
        return bytes.toByteArray();
    }

    private static VolumeReport decode(DataInputStream in) throws IOException {
        List<ListedMember> voters = new ArrayList<>();
        for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
            voters.add(
                    new ListedMember(in.readLong(), ListedMember.NO_POD, true, true, PrintableText.of(in.readUTF())));
        }
        return new VolumeReport(
                in.readLong(),
                in.readLong(),
                PrintableText.of(in.readUTF()),
                in.readLong(),
                in.readLong(),
                voters,
                AdminConnection.timelineId(in.readLong(), in.readUnsignedByte()));
    }
}
