package io.stele.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.TextFormat;
import io.grpc.StatusException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stele.gateway.call.Traffic;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.harness.ParserFuzz;
import io.stele.protocol.LimitLog;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MessageDecoderTest {
    private static final int LENGTH_MAX = 1 << 20;

    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        MessageDecoder decoder = new MessageDecoder(LENGTH_MAX, new Traffic(), new LimitLog(line -> {}, () -> 0));
        var route = new Routes.Route<>(
                null,
                null,
                DiscardUnknownFieldsParser.wrap(TxnRequest.parser()),
                TxnRequest.getDescriptor(),
                TxnRequest.class);
        TxnRequest txn = TextFormat.parse(
                "compare{key:'a' version:1} success{request_txn{failure{request_put{key:'a' lease:7}}}} failure{}",
                TxnRequest.class);
        new ParserFuzz(StatusException.class, input -> {
                    ByteBuf frame = Unpooled.wrappedBuffer(new byte[MessageDecoder.PREFIX_LENGTH + input.length])
                            .clear();
                    frame.writeByte(0).writeInt(input.length).writeBytes(input);
                    assertNotNull(decoder.next(frame, route, false, true));
                })
                .check(List.of(txn.toByteArray()), LENGTH_MAX);
    }
}
