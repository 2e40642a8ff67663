package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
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
import io.stele.gateway.stelepb.LabelIndexGrpc;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.harness.ParserFuzz;
import io.stele.harness.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The expected error texts are those of etcd 3.7.1. */
class JsonTest {
    private static final String[][] NO_JSON = {
        {"{\"key\":", "unexpected EOF"},
        {"{\"key\":\"a", "unexpected EOF"},
        {"[", "unexpected EOF"},
        {"-", "unexpected EOF"},
        {"x", "invalid character 'x' looking for beginning of value"},
        {"nonsense", "invalid character 'o' in literal null (expecting 'u')"},
        {"{\"key\":falsy}", "invalid character 'y' in literal false (expecting 'e')"},
        {"{\"key\" 5}", "invalid character '5' after object key"},
        {"{\"key\":\"YQ==\" \"limit\":1}", "invalid character '\"' after object key:value pair"},
        {"{\"key\":\"YQ==\",}", "invalid character '}' looking for beginning of object key string"},
        {"{'key':1}", "invalid character '\\'' looking for beginning of object key string"},
        {"[1,]", "invalid character ']' looking for beginning of value"},
        {"[[{}] 2]", "invalid character '2' after array element"},
        {"{\"key\":\"a\\x\"}", "invalid character 'x' in string escape code"},
        {"{\"key\":\"a\\u12g4\"}", "invalid character 'g' in \\u hexadecimal character escape"},
        {"{\"key\":\"a\tb\"}", "invalid character '\\t' in string literal"},
        {"-a", "invalid character 'a' in numeric literal"},
        {"1.x", "invalid character 'x' after decimal point in numeric literal"},
        {"1e+x", "invalid character 'x' in exponent of numeric literal"},
    };

    private static final String[][] NO_RANGES = {
        {" [1]", "proto: syntax error (line 1:1): unexpected token ["},
        {"\"text\"x", "proto: syntax error (line 1:1): unexpected token \"text\""},
        {"null", "proto: syntax error (line 1:1): unexpected token null"},
        {"{\"key\":5}", "proto: (line 1:8): invalid value for bytes field key: 5"},
        {"{\"é\":\"é\",\n \"key\":{}}", "proto: (line 2:8): invalid value for bytes field key: {"},
        {"{\"key\":\"not base64!\"}", "proto: (line 1:8): invalid value for bytes field key: \"not base64!\""},
        {"{\"limit\":\"many\"}", "proto: (line 1:10): invalid value for int64 field limit: \"many\""},
        {"{\"limit\":1.5}", "proto: (line 1:10): invalid value for int64 field limit: 1.5"},
        {"{\"limit\":1e99999}", "proto: (line 1:10): invalid value for int64 field limit: 1e99999"},
        {
            "{\"limit\":9223372036854775808}",
            "proto: (line 1:10): invalid value for int64 field limit: 9223372036854775808"
        },
        {"{\"serializable\":\"yes\"}", "proto: (line 1:17): invalid value for bool field serializable: \"yes\""},
        {"{\"sort_order\":{}}", "proto: (line 1:15): invalid value for enum field sortOrder: {"},
        {"{\"x\":[1,{\"limit\":\"}]\"}],\"limit\":{}}", "proto: (line 1:33): invalid value for int64 field limit: {"},
        {"{\"range_end\":\"YQ==\",\"rangeEnd\":\"YQ==\"}", "proto: (line 1:21): duplicate field \"rangeEnd\""},
    };

    private static final String[][] NO_TRANSACTIONS = {
        {"{\"compare\":{}}", "proto: syntax error (line 1:12): unexpected token {"},
        {"{\"compare\":[null]}", "proto: syntax error (line 1:13): unexpected token null"},
        {
            "{\"compare\":[{\"version\":1,\"value\":\"YQ==\"}]}",
            "proto: (line 1:26): error parsing \"value\", oneof etcdserverpb.Compare.target_union is already set"
        },
        {
            "{\"success\":[{\"request_txn\":{\"success\":[{\"request_range\":{\"limit\":\"z\"}}]}}]}",
            "proto: (line 1:66): invalid value for int64 field limit: \"z\""
        },
    };

    @Test
    void shouldReportErrorsWithEtcdsTexts() {
        assertMessages(NO_JSON, RangeRequest.getDefaultInstance());
        assertMessages(NO_RANGES, RangeRequest.getDefaultInstance());
        assertMessages(NO_TRANSACTIONS, TxnRequest.getDefaultInstance());
        String[] negative = {"{\"ID\":-1}", "proto: (line 1:7): invalid value for uint64 field ID: -1"};
        assertMessages(new String[][] {negative}, MemberRemoveRequest.getDefaultInstance());
    }

    private static void assertMessages(String[][] bodiesAndMessages, Message type) {
        for (String[] each : bodiesAndMessages) {
            assertEquals(each[1], message(each[0], type), each[0]);
        }
    }

    private static String message(String body, Message type) {
        return assertThrows(
                        InvalidProtocolBufferException.class,
                        () -> JsonFields.read(new JsonValues(body).nextValue(), type.newBuilderForType()))
                .getMessage();
    }

    @Test
    void shouldAcceptValidJson() {
        String written =
                "{\"key\":\"YQ\\u003d\\u003d\",\"range_end\":\"\\/w==\",\"limit\":\"1e2\",\"sort_order\":\"UP\",";
        assertEquals(
                "proto: (line 1:107): invalid value for bool field keysOnly: 1",
                message(written + "\"count_only\":null,\"keys_only\":1}", RangeRequest.getDefaultInstance()));
    }

    /** Converting one of these numbers would take minutes. */
    @Test
    @Timeout(60)
    void shouldRefuseOrIgnoreAnEndlessNumberInEveryKindOfField() throws InvalidProtocolBufferException {
        String digits = "9".repeat(4_000_000);
        Message range = RangeRequest.getDefaultInstance();
        for (String number : List.of(digits, "1e999999999", "1e-999999999", "1e99999999999")) {
            for (String value : List.of(number, '"' + number + '"')) {
                String shown = value.substring(0, Math.min(1000, value.length()));
                assertEquals(
                        "proto: (line 1:10): invalid value for int64 field limit: " + shown,
                        message("{\"limit\":" + value + "}", range));
                assertEquals(
                        "proto: (line 1:12): invalid value for uint64 field ID: " + shown,
                        message("{\"\\u0049D\":" + value + "}", MemberRemoveRequest.getDefaultInstance()));
            }
            assertTrue(message("{\"sort_order\":" + number + "}", range).contains("enum field sortOrder"));
            assertEquals(range, read("{\"sort_order\":\"" + number + "\",\"unknown\":" + number + "}", range));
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
        Message.Builder builder = type.newBuilderForType();
        JsonFields.read(text, builder);
        return builder.build();
    }

    /** A short request that is accepted must also mean what it does to protobuf's own parser. */
    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        new ParserFuzz(InvalidProtocolBufferException.class, input -> {
                    Method<?, ?> method = JsonFuzzTarget.methodOf(input);
                    String text = new String(input, UTF_8).substring(Math.min(1, input.length));
                    List<?> requests = Json.requests(method, text).requests();
                    JsonValues values = new JsonValues(text);
                    for (int i = 0; input.length < 1000 && i < requests.size() && values.hasNext(); i++) {
                        Message.Builder expected = Prototypes.request(method).newBuilderForType();
                        assertDoesNotThrow(() ->
                                JsonFormat.parser().ignoringUnknownFields().merge(values.nextValue(), expected));
                        assertEquals(expected.build(), requests.get(i));
                    }
                })
                .check(new JsonFuzzTarget().seeds(), Tier.count(256 << 10, 2 << 20));
    }

    @Test
    void shouldReadDeepNestingWithoutRecursion() {
        int depth = 100_000;
        assertEquals("unexpected EOF", message("{\"a\":" + "[".repeat(depth), RangeRequest.getDefaultInstance()));
        String nested = "{\"success\":[{\"request_txn\":".repeat(depth) + "{}" + "}]}".repeat(depth);
        assertEquals(
                "proto: syntax error (line 1:" + (nested.length() + 11) + "): unexpected token 5",
                message(nested.substring(0, nested.length() - 1) + ",\"compare\":5}", TxnRequest.getDefaultInstance()));
    }
}
