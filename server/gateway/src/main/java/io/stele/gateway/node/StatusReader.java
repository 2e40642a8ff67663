package io.stele.gateway.node;

import io.stele.gateway.etcdserverpb.DowngradeInfo;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.DiagnosticsReplyDecoder;
import io.stele.protocol.codec.MetricsReplyDecoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import java.util.List;

/** Decodes the node's status, metrics and diagnostics replies. */
public final class StatusReader {
    private StatusReader() {}

    /** {@code version}: the etcd version to report. */
    public static StatusResponse read(ReplyReader reader, MessageSequence reply, String version) {
        StatusReplyDecoder decoder = decoder(reply);
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(reader.header(decoder.revision(), decoder.raftTerm()))
                .setVersion(version)
                .setStorageVersion(minor(version))
                .setDbSize(decoder.dbLength())
                .setDbSizeInUse(decoder.dbLengthInUse())
                .setDbSizeQuota(decoder.dbQuota())
                .setLeader(decoder.leaderId())
                .setRaftIndex(decoder.raftIndex())
                .setRaftTerm(decoder.raftTerm())
                .setRaftAppliedIndex(decoder.raftAppliedIndex())
                .setIsLearner(decoder.flags().learner())
                .setDowngradeInfo(downgrade(decoder));
        decoder.skipServerVersion();
        decoder.skipStorageVersion();
        String errors = decoder.errors();
        if (!errors.isEmpty()) {
            response.addAllErrors(List.of(errors.split("\n", -1)));
        }
        return response.build();
    }

    static StatusReplyDecoder decoder(MessageSequence reply) {
        ReplyReader.expect(reply, StatusReplyDecoder.TEMPLATE_ID);
        return new StatusReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
    }

    private static DowngradeInfo downgrade(StatusReplyDecoder status) {
        return status.downgradeMajor() == 0
                ? DowngradeInfo.getDefaultInstance()
                : DowngradeInfo.newBuilder()
                        .setEnabled(true)
                        .setTargetVersion(status.downgradeMajor() + "." + status.downgradeMinor() + ".0")
                        .build();
    }

    /** The node's metrics, in Prometheus' text format. */
    public static String metrics(MessageSequence reply) {
        ReplyReader.expect(reply, MetricsReplyDecoder.TEMPLATE_ID);
        return new MetricsReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version())
                .page();
    }

    /** The node's diagnostics, as JSON. */
    public static String diagnostics(MessageSequence reply) {
        ReplyReader.expect(reply, DiagnosticsReplyDecoder.TEMPLATE_ID);
        return new DiagnosticsReplyDecoder()
                .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version())
                .json();
    }

    /** The oldest readable revision. */
    public static long compactRevision(MessageSequence reply) {
        return decoder(reply).compactRevision();
    }

    /** The storage version ignores the patch level: 3.7.1 becomes 3.7.0. */
    public static String minor(String version) {
        return version.substring(0, version.lastIndexOf('.')) + ".0";
    }
}
