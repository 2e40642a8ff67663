package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Label indexes as JSON over HTTP. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IndexServiceTest {

    @AutoClose
    private final TestNode node = TestNode.temporary();

    @Test
    void shouldPaginateAQueryAtOneRevision() throws Exception {
        create("q");
        put("q/1", "web");
        put("q/2", "db");
        put("q/3", "web");
        ok("kv/put", "{'key':'" + base64("q/bad") + "','value':'AA=='}");
        JsonObject first = ok("stele/select", range("q") + ",'selector':'app=web','limit':1}");
        assertEquals(List.of("q/1"), keys(first));
        assertEquals(2, first.get("count").getAsInt());
        assertTrue(first.get("more").getAsBoolean());

        put("q/3", "db");
        JsonObject second = ok(
                "stele/select",
                "{'key':'" + base64("q/1\0") + "','range_end':'" + base64("q0") + "','selector':'app=web','limit':1,"
                        + "'skip_count':true,'keys_only':true,'revision':" + revision(first) + "}");
        assertEquals(List.of("q/3"), keys(second));
        assertFalse(second.has("more") || second.toString().contains("\"value\""), second.toString());
        assertEquals(
                3,
                ok("stele/select", range("q") + ",'selector':'app!=web','count_only':true}")
                        .get("count")
                        .getAsInt());

        String list = ok("stele/index/list", "{}").toString().replace('"', '\'');
        assertTrue(
                list.contains("{'name':'q','prefix':'cS8=','format':'json','labels':'/labels','state':'ready',"
                        + "'key_count':'4','indexed_count':'4','unparsable_count':'1','ready_revision':"),
                list);
        assertTrue(node.metrics().contains("stele_index_unparsable_keys{index=\"q\"} 1\n"));
    }

    @Test
    void shouldStreamTransitionsFromAPastRevisionUntilTheIndexIsDropped() throws Exception {
        long start = revision(create("w")) + 1;
        put("w/1", "web");
        String watch = range("w") + ",'selector':'app=web','start_revision':" + start + "}";
        try (Stream<String> stream = node.lines("/v3/stele/watch", watch.replace('\'', '"'))) {
            Iterator<String> lines = stream.iterator();
            assertTrue(lines.next().contains("\"created\":true"));
            assertTrue(lines.next().matches(".*\"events\":\\[\\{\"kv\".*\"transition\":\"ENTERED\".*"));
            put("w/2", "db");
            put("w/1", "web");
            assertTrue(lines.next().matches(".*\"version\":\"2\",\"value\":\"[^\"]+\"}}]}}"));
            put("w/1", "db");
            assertTrue(lines.next().matches(".*\"type\":\"DELETE\".*\"version\":\"3\".*\"transition\":\"LEFT\".*"));
            ok("stele/index/drop", "{'name':'w'}");
            assertTrue(lines.next().contains("\"cancel_reason\":\"stele: the index was dropped: w\""));
            assertFalse(lines.hasNext());
        }
    }

    @Test
    void shouldNameTheCauseOfAnError() throws Exception {
        create("e");
        for (String path : List.of("stele/select", "stele/watch")) {
            assertError(400, "invalid label selector: expected a label key", path, range("e") + ",'selector':'!'}");
            assertError(400, "no index covers the key range", path, range("none") + ",'selector':'a'}");
        }
        assertError(400, "must be json or kubernetes", "stele/index/create", "{'name':'y','format':'yaml'}");
        assertError(409, "index already exists", "stele/index/create", "{'name':'e','format':'json'}");
        assertError(404, "index not found", "stele/index/drop", "{'name':'none'}");
    }

    private JsonObject create(String name) throws Exception {
        return ok(
                "stele/index/create",
                "{'name':'" + name + "','prefix':'" + base64(name + "/") + "','format':'json','labels':'/labels'}");
    }

    private void put(String key, String app) throws Exception {
        ok(
                "kv/put",
                "{'key':'" + base64(key) + "','value':'" + base64("{\"labels\":{\"app\":\"" + app + "\"}}") + "'}");
    }

    /** The start of a JSON request for the key range of an index. */
    private static String range(String name) {
        return "{'key':'" + base64(name + "/") + "','range_end':'" + base64(name + "0") + "'";
    }

    private static long revision(JsonObject response) {
        return response.getAsJsonObject("header").get("revision").getAsLong();
    }

    private static List<String> keys(JsonObject response) {
        List<String> keys = new ArrayList<>();
        response.getAsJsonArray("kvs")
                .forEach(pair -> keys.add(new String(
                        Base64.getDecoder()
                                .decode(pair.getAsJsonObject().get("key").getAsString()),
                        UTF_8)));
        return keys;
    }

    private JsonObject ok(String path, String body) throws Exception {
        HttpResponse<String> response = post(path, body);
        assertEquals(200, response.statusCode(), response.body());
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private void assertError(int status, String cause, String path, String body) throws Exception {
        HttpResponse<String> response = post(path, body);
        assertEquals(status, response.statusCode(), response.body());
        assertTrue(response.body().contains(cause), response.body());
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return node.post("/v3/" + path, body.replace('\'', '"'));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
