package io.stele.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LongValuesTest {
    private static final int REST_LENGTH_MAX = 1000;

    private final TxnRequest txn = txn(3, 4097, 48 * 1024, 48 * 1024 + 1, 100_001);

    @Test
    void shouldParseEverySpellingOfBase64() throws InvalidProtocolBufferException {
        String json = Json.of(txn);
        for (String spelling : List.of(
                json,
                json.replace("\":", "\" :\n "),
                json.replace("/", "\\/").replace("=", "\\u003d").replace("+", "\\u002B"),
                json.replace('+', '-').replace('/', '_').replace("=", ""))) {
            LongValues values = new LongValues();
            String rest = values.takeOut(Unpooled.copiedBuffer(spelling, UTF_8), REST_LENGTH_MAX);
            assertEquals(txn, values.putBack(new JsonFields(rest, TxnRequest.getDefaultInstance()).next()));
        }
    }

    @Test
    void shouldRefuseALongTextOutsideAValueField() {
        String text = "A".repeat(100_000);
        for (String json : List.of(
                "{\"key\":\"" + text + "\"}",
                "{\"value\":\"" + text + "!\"}",
                "{\"value\":\"" + "A".repeat(65_535) + "=AAAA\"}",
                "{\"value\":\"" + text + "\\",
                "[\"value\",\"" + text + "\"]",
                "[".repeat(100_000))) {
            ByteBuf body = Unpooled.copiedBuffer(json, UTF_8);
            String message = assertThrows(
                            InvalidProtocolBufferException.class, () -> new LongValues().takeOut(body, REST_LENGTH_MAX))
                    .getMessage();
            assertTrue(message.contains("JSON request exceeds"), message);
        }
    }

    private static TxnRequest txn(int... valueLengths) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int length : valueLengths) {
            byte[] value = new byte[length];
            new SplittableRandom(length).nextBytes(value);
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k" + length))
                            .setValue(ByteString.copyFrom(value))));
        }
        return txn.build();
    }
}
