package io.stele.client.internal.codec;

import io.stele.client.Bytes;
import io.stele.client.internal.value.Values;
import io.stele.client.internal.value.WatchFields;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.RequestEncoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.AuthReadRequestEncoder;
import io.stele.protocol.codec.IndexListRequestEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.PingRequestEncoder;
import io.stele.protocol.codec.ProbeRequestEncoder;
import java.nio.charset.StandardCharsets;

/** Encodes requests with correlation ID 0, which the connection replaces. For keys, see {@link OperationWriter}. */
public final class RequestWriter extends RequestEncoder<byte[]> {

    public RequestWriter() {
        super(new HeapBuffer());
    }

    @Override
    protected byte[] request() {
        return copy();
    }

    public byte[] ping() {
        return end(new PingRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .limit());
    }

    public byte[] probe() {
        return end(new ProbeRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .correlationId(0)
                .limit());
    }

    public byte[] authChange(AuthChange change, String name, String role, String passwordHash, boolean noPassword) {
        beginAuthChange(change, PermissionType.NULL_VAL, noPassword, name, role, passwordHash);
        append(NO_BYTES, NO_BYTES);
        return copy();
    }

    public byte[] permissionChange(AuthChange change, String role, PermissionType type, byte[] key, byte[] rangeEnd) {
        beginAuthChange(change, type, false, role, "", "");
        append(key, rangeEnd);
        return copy();
    }

    public byte[] listIndexes() {
        var encoder = new IndexListRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(encoder.correlationId(0).limit());
    }

    public byte[] createWatch(long watchId, long startRevision, Bytes key, WatchFields options) {
        beginWatch(watchId, startRevision, options.selector != null)
                .previous(options.previous)
                .progressNotify(options.progressNotify)
                .noPut(options.noPut)
                .noDelete(options.noDelete)
                .requireLeader(true);
        append(Values.array(options.start(key)), Values.array(options.end(key)));
        if (options.selector != null) {
            append(Values.array(options.selector), 0, options.selector.length());
        }
        return copy();
    }

    public byte[] authRead(AuthQuestion question, String name) {
        AuthReadRequestEncoder encoder = new AuthReadRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(0).question(question);
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        encoder.putName(bytes, 0, bytes.length);
        return end(encoder.limit());
    }
}
