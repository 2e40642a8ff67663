package io.stele.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonStreamParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.stele.gateway.call.DecodedSize;
import io.stele.gateway.call.Method;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.http.JsonFuzzTarget;
import io.stele.gateway.stelepb.LabelIndexGrpc;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.harness.ParserFuzz;
import io.stele.harness.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    private static final Message RANGE = RangeRequest.getDefaultInstance();
    private static final Message TXN = TxnRequest.getDefaultInstance();
    private static final Message REMOVAL = MemberRemoveRequest.getDefaultInstance();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"key\":",
                "{\"key\":\"a",
                "x",
                "{\"key\":falsy}",
                "{\"key\" 5}",
                "{key:\"YQ==\"}",
                "{\"key\":\"YQ==\" \"limit\":1}",
                "{\"key\":\"YQ==\",}",
                "{'key':1}",
                "{\"x\":[1,]}",
                "{\"key\":\"a\\x\"}",
                "{\"key\":\"a\\u12g4\"}",
                "{\"limit\":1.}"
            })
    void shouldRefuseWhatIsNotJson(String body) {
        String message = message(body, RANGE);
        assertTrue(message.matches("(bad syntax|unexpected end) at \\$.*"), message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[1]|expected an object at $",
                "null|expected an object at $",
                "{\"key\":5}|expected bytes at $.key",
                "{\"key\":\"not base64!\"}|expected bytes at $.key",
                "{\"limit\":\"many\"}|expected int64 at $.limit",
                "{\"limit\":1.5}|expected int64 at $.limit",
                "{\"limit\":9223372036854775808}|expected int64 at $.limit",
                "{\"serializable\":\"true\"}|expected bool at $.serializable",
                "{\"sort_order\":{}}|expected enum at $.sort_order",
                "{\"x\":[1,{\"limit\":\"}]\"}],\"limit\":{}}|expected int64 at $.limit",
                "{\"range_end\":\"YQ==\",\"rangeEnd\":\"YQ==\"}|duplicate field at $.rangeEnd"
            })
    void shouldNameTheBadField(String body, String expected) {
        assertEquals(expected, message(body, RANGE));
    }

    @Test
    void shouldNameTheBadFieldOfOtherRequests() {
        assertEquals("expected a list at $.compare", message("{\"compare\":{}}", TXN));
        assertEquals("expected an object at $.compare[0]", message("{\"compare\":[null]}", TXN));
        assertEquals(
                "a second field of target_union at $.compare[0].value",
                message("{\"compare\":[{\"version\":1,\"value\":\"YQ==\"}]}", TXN));
        assertEquals("expected uint64 at $.ID", message("{\"ID\":-1}", REMOVAL));
    }

    private static String message(String body, Message type) {
        return assertThrows(InvalidProtocolBufferException.class, () -> read(body, type))
                .getMessage()
                .replace("stele: invalid JSON request: ", "");
    }

    @Test
    void shouldAcceptValidJson() throws InvalidProtocolBufferException {
        assertEquals(
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.fromHex("ff"))
                        .setLimit(100)
                        .build(),
                read(
                        "{\"key\":\"YQ\\u003d\\u003d\",\"range_end\":\"\\/w==\",\"limit\":\"1e2\","
                                + "\"sort_order\":\"UP\",\"count_only\":null}",
                        RANGE));
    }

    @Test
    void shouldReadEachValueOfAStreamStrictly() throws InvalidProtocolBufferException {
        JsonFields values = new JsonFields("{}\n{\"limit\":1} {limit:2}", RANGE);
        assertEquals(RANGE, values.next());
        assertEquals(1, ((RangeRequest) values.next()).getLimit());
        assertThrows(InvalidProtocolBufferException.class, values::next);
    }

    @Test
    void shouldCountTheValuesOfUnknownFields() {
        String body = "{\"x\":[" + "0,".repeat(2 * DecodedSize.ELEMENTS_MAX) + "0]}";
        assertThrows(Json.TooManyValuesException.class, () -> read(body, RANGE));
    }

    /** Converting one of these numbers would take minutes. */
    @Test
    @Timeout(60)
    void shouldRefuseOrIgnoreAnEndlessNumberInEveryKindOfField() throws InvalidProtocolBufferException {
        String digits = "9".repeat(4_000_000);
        for (String number : List.of(digits, "1e999999999", "1e-999999999", "1e99999999999")) {
            for (String value : List.of(number, '"' + number + '"')) {
                assertTrue(message("{\"limit\":" + value + "}", RANGE).endsWith(" at $.limit"));
                assertTrue(message("{\"\\u0049D\":" + value + "}", REMOVAL).endsWith(" at $.ID"));
            }
            assertTrue(message("{\"sort_order\":" + number + "}", RANGE).endsWith(" at $.sort_order"));
            assertEquals(RANGE, read("{\"sort_order\":\"" + number + "\",\"unknown\":1e999999999}", RANGE));
        }
    }

    @Test
    void shouldReadEveryFieldOfEveryRequest() throws InvalidProtocolBufferException {
        for (ServiceDescriptor service : List.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                LockGrpc.getServiceDescriptor(),
                ElectionGrpc.getServiceDescriptor(),
                LabelIndexGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                for (Message request : samples(Prototypes.request(new Method<>(method, null)), 0)) {
                    assertEquals(request, read(Json.of(request), request));
                }
            }
        }
    }

    /** One message for each field, and for each field of the messages in it. */
    private static List<Message> samples(Message type, int depth) {
        List<Message> samples = new ArrayList<>();
        for (FieldDescriptor field : depth < 4 ? type.getDescriptorForType().getFields() : List.<FieldDescriptor>of()) {
            List<?> values = switch (field.getJavaType()) {
                case MESSAGE ->
                    samples(type.toBuilder().newBuilderForField(field).build(), depth + 1);
                case ENUM -> field.getEnumType().getValues();
                case BOOLEAN -> List.of(true);
                case STRING -> List.of("é\"\\\n<\uD83D\uDE00");
                case BYTE_STRING -> List.of(ByteString.fromHex("fbff"));
                default -> List.of(Long.MIN_VALUE, -1L, Long.MAX_VALUE);
            };
            for (Object value : values) {
                samples.add(type.toBuilder()
                        .setField(field, field.isRepeated() ? List.of(value, value) : value)
                        .build());
            }
        }
        return samples;
    }

    private static Message read(String text, Message type) throws InvalidProtocolBufferException {
        return new JsonFields(text, type).next();
    }

    /** A short request that is accepted must also mean what it does to protobuf's own parser. */
    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        new ParserFuzz(InvalidProtocolBufferException.class, input -> {
                    Method<?, ?> method = JsonFuzzTarget.methodOf(input);
                    String text = new String(input, UTF_8).substring(Math.min(1, input.length));
                    List<?> requests = Json.requests(method, text).requests();
                    JsonStreamParser values = new JsonStreamParser(text);
                    for (int i = 0; input.length < 1000 && i < requests.size() && !text.isBlank(); i++) {
                        Message.Builder expected = Prototypes.request(method).newBuilderForType();
                        String value = values.next().toString();
                        assertDoesNotThrow(() ->
                                JsonFormat.parser().ignoringUnknownFields().merge(value, expected));
                        assertEquals(expected.build(), requests.get(i));
                    }
                })
                .check(new JsonFuzzTarget().seeds(), Tier.count(256 << 10, 2 << 20));
    }

    @Test
    void shouldReadDeepNestingWithoutRecursion() throws InvalidProtocolBufferException {
        int depth = 100_000;
        assertThrows(InvalidProtocolBufferException.class, () -> read("{\"a\":" + "[".repeat(depth), RANGE));
        String nested = "{\"success\":[{\"request_txn\":".repeat(depth) + "{}" + "}]}".repeat(depth);
        int depthRead = 0;
        for (TxnRequest txn = (TxnRequest) read(nested, TXN); txn.getSuccessCount() > 0; depthRead++) {
            txn = txn.getSuccess(0).getRequestTxn();
        }
        assertEquals(50, depthRead);
    }
}
