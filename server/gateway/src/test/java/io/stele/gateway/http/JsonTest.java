package io.stele.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.stele.gateway.etcdserverpb.MemberRemoveRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.TxnRequest;
import org.junit.jupiter.api.Test;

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
                        () -> Json.parse(new JsonValues(body).nextValue(), type.newBuilderForType()))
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

    /** protobuf's parser would take 15 seconds for this number. */
    @Test
    void shouldRefuseAMillionDigitsQuickly() {
        String digits = "9".repeat(1_000_000);
        for (String number : new String[] {digits, '"' + digits + '"'}) {
            assertEquals(
                    "proto: (line 1:10): invalid value for int64 field limit: " + number.substring(0, 1000),
                    message("{\"limit\":" + number + "}", RangeRequest.getDefaultInstance()));
        }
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
