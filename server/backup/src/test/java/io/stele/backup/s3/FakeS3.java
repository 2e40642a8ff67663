package io.stele.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** One bucket on loopback, with the part of S3's API that a backup uses, and with faults. It checks no signature. */
public final class FakeS3 implements AutoCloseable {
    public static final String BUCKET = "bucket";

    /** What happens to one request. */
    public enum Fault {
        SLOW_DOWN,
        CONFLICT,
        NOT_IMPLEMENTED,
        DENIED,
        /** Status 200 with an error as its body. */
        LATE_ERROR,
        /** The request is carried out, and the response is an error. */
        LOST_RESPONSE,
        CUT_BODY,
        /** Until {@link #release}. */
        HANG
    }

    /** The requests' operations, in order. */
    public final Queue<String> requests = new ConcurrentLinkedQueue<>();

    public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    final NavigableMap<String, Incomplete> uploads = new ConcurrentSkipListMap<>();
    volatile String proxyLogin;
    volatile String host;
    volatile int pageLength = 1000;
    final AtomicInteger versionCount = new AtomicInteger();

    private final Map<String, String> writeIds = new HashMap<>();
    private final Map<String, Queue<Fault>> faults = new ConcurrentHashMap<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private int uploadCount;

    record Incomplete(String key, String writeId, Map<Integer, byte[]> parts) {}

    /** Also gives this JVM's client library static credentials, and keeps it from looking for others. */
    public FakeS3() throws IOException {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.region", "us-east-1");
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", "/nonexistent");
        System.setProperty("aws.sharedCredentialsFile", "/nonexistent");
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                new Request(exchange).serve();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Applies to the next requests of an operation, one each. */
    public void inject(String operation, Fault... next) {
        faults.computeIfAbsent(operation, absent -> new ConcurrentLinkedQueue<>())
                .addAll(List.of(next));
    }

    public void release() {
        released.countDown();
    }

    public long count(String operation) {
        return requests.stream().filter(operation::equals).count();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private static String eTag(byte[] bytes) {
        return "\"" + Integer.toHexString(Arrays.hashCode(bytes)) + "\"";
    }

    private static String tag(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }

    private final class Request {
        private final HttpExchange exchange;
        private final Map<String, String> query = new HashMap<>();
        private final String path;
        private final String key;
        private final byte[] body;
        private int status = 200;
        private byte[] response = new byte[0];

        Request(HttpExchange exchange) throws IOException {
            this.exchange = exchange;
            String raw = exchange.getRequestURI().getRawQuery();
            for (String pair : raw == null ? new String[0] : raw.split("&", -1)) {
                String[] parts = pair.split("=", 2);
                query.put(parts[0], parts.length > 1 ? URLDecoder.decode(parts[1], UTF_8) : "");
            }
            path = exchange.getRequestURI().getPath() + "/";
            key = exchange.getRequestURI().getPath().replaceFirst("^/[^/]*/?", "");
            body = exchange.getRequestBody().readAllBytes();
        }

        private String header(String name) {
            return exchange.getRequestHeaders().getFirst(name);
        }

        private String operation() {
            boolean isPart = query.containsKey("uploadId");
            boolean isCopy = header("x-amz-copy-source") != null;
            return switch (exchange.getRequestMethod()) {
                case "GET" -> query.containsKey("uploads") ? "ListUploads" : key.isEmpty() ? "List" : "Get";
                case "PUT" -> isPart ? (isCopy ? "CopyPart" : "UploadPart") : (isCopy ? "Copy" : "Put");
                case "POST" -> isPart ? "Complete" : query.containsKey("uploads") ? "Begin" : "DeleteAll";
                case "DELETE" -> isPart ? "Abort" : "Delete";
                default -> "Head";
            };
        }

        void serve() throws IOException, InterruptedException {
            String operation = operation();
            requests.add(operation);
            host = exchange.getRequestHeaders().getFirst("Host");
            proxyLogin = header("Proxy-Authorization");
            Fault fault = faults.containsKey(operation) ? faults.get(operation).poll() : null;
            if (fault == Fault.HANG) {
                released.await();
            }
            switch (fault == null ? Fault.HANG : fault) {
                case SLOW_DOWN -> error(503, "SlowDown");
                case CONFLICT -> error(409, "ConditionalRequestConflict");
                case NOT_IMPLEMENTED -> error(501, "NotImplemented");
                case DENIED -> error(403, "AccessDenied");
                case LATE_ERROR -> error(200, "InternalError");
                default -> {
                    synchronized (FakeS3.this) {
                        execute(operation);
                    }
                }
            }
            if (fault == Fault.LOST_RESPONSE) {
                error(500, "InternalError");
            }
            boolean isEmpty = response.length == 0 || operation.equals("Head");
            exchange.sendResponseHeaders(status, isEmpty ? -1 : response.length);
            if (!isEmpty) {
                exchange.getResponseBody()
                        .write(response, 0, fault == Fault.CUT_BODY ? response.length / 2 : response.length);
                exchange.getResponseBody().flush();
            }
            if (fault == Fault.CUT_BODY) {
                throw new IOException("the server closes the connection");
            }
        }

        private void execute(String operation) {
            Incomplete upload = uploads.get(query.getOrDefault("uploadId", ""));
            if (!path.startsWith("/" + BUCKET + "/")) {
                error(404, "NoSuchBucket");
            } else if (operation.matches("Put|UploadPart|DeleteAll")
                    && !Bucket.contentMd5(body, body.length).equals(header("Content-MD5"))) {
                error(400, "BadDigest");
            } else if (query.containsKey("uploadId") && upload == null) {
                error(404, "NoSuchUpload");
            } else if (upload != null) {
                continueUpload(operation, upload);
            } else {
                switch (operation) {
                    case "List" -> list();
                    case "ListUploads" -> listUploads();
                    case "Get", "Head" -> get();
                    case "Put" -> store(body, header("x-amz-meta-stele-write-id"), null);
                    case "Copy" -> store(objects.get(source()), writeIds.get(source()), "CopyObjectResult");
                    case "Begin" -> begin();
                    case "Delete" -> objects.remove(key);
                    default -> deleteAll();
                }
            }
        }

        private void begin() {
            String id = "upload" + (1000 + uploadCount++);
            uploads.put(id, new Incomplete(key, header("x-amz-meta-stele-write-id"), new TreeMap<>()));
            xml("InitiateMultipartUploadResult", tag("UploadId", id));
        }

        private void continueUpload(String operation, Incomplete upload) {
            if (operation.equals("UploadPart")) {
                upload.parts.put(Integer.valueOf(query.get("partNumber")), body);
                exchange.getResponseHeaders().set("ETag", eTag(body));
            } else if (operation.equals("CopyPart")) {
                String[] range = header("x-amz-copy-source-range").split("[=-]", -1);
                byte[] part = Arrays.copyOfRange(
                        objects.get(source()), Integer.parseInt(range[1]), Integer.parseInt(range[2]) + 1);
                upload.parts.put(Integer.valueOf(query.get("partNumber")), part);
                xml("CopyPartResult", tag("ETag", eTag(part)));
            } else {
                if (operation.equals("Complete")) {
                    ByteArrayOutputStream whole = new ByteArrayOutputStream();
                    values("PartNumber").forEach(number -> whole.writeBytes(upload.parts.get(Integer.valueOf(number))));
                    store(whole.toByteArray(), upload.writeId, "CompleteMultipartUploadResult");
                }
                if (status == 200) {
                    uploads.remove(query.get("uploadId"));
                }
            }
        }

        private String source() {
            return URLDecoder.decode(header("x-amz-copy-source"), UTF_8).replaceFirst("^/?" + BUCKET + "/", "");
        }

        private void store(byte[] bytes, String writeId, String result) {
            if ((header("If-None-Match") != null && objects.containsKey(key)) || differsFromIfMatch()) {
                error(412, "PreconditionFailed");
                return;
            }
            objects.put(key, bytes);
            writeIds.put(key, writeId);
            versionCount.incrementAndGet();
            if (result != null) {
                xml(result, tag("ETag", eTag(bytes)));
            }
        }

        private boolean differsFromIfMatch() {
            return header("If-Match") != null && !header("If-Match").equals(eTag(objects.get(key)));
        }

        private void get() {
            byte[] bytes = objects.get(key);
            if (bytes == null || differsFromIfMatch()) {
                error(bytes == null ? 404 : 412, bytes == null ? "NoSuchKey" : "PreconditionFailed");
                return;
            }
            exchange.getResponseHeaders().set("ETag", eTag(bytes));
            exchange.getResponseHeaders().set("x-amz-meta-stele-write-id", writeIds.getOrDefault(key, "none"));
            response = bytes;
            if (header("Range") != null) {
                String[] range = header("Range").split("[=-]", -1);
                long from = range[1].isEmpty()
                        ? Math.max(0, bytes.length - Long.parseLong(range[2]))
                        : Long.parseLong(range[1]);
                if (from >= bytes.length) {
                    error(416, "InvalidRange");
                    return;
                }
                status = 206;
                response = Arrays.copyOfRange(bytes, (int) from, bytes.length);
                exchange.getResponseHeaders()
                        .set("Content-Range", "bytes " + from + "-" + (bytes.length - 1) + "/" + bytes.length);
            }
        }

        private void list() {
            String prefix = query.getOrDefault("prefix", "");
            TreeSet<String> names = new TreeSet<>();
            for (String name :
                    objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet()) {
                int slash = name.indexOf('/', prefix.length());
                names.add(slash < 0 ? name : name.substring(0, slash + 1));
            }
            List<String> rest = new ArrayList<>(names.tailSet(query.getOrDefault("continuation-token", ""), false));
            StringBuilder page = new StringBuilder(tag("EncodingType", "url"));
            for (String name : rest.subList(0, Math.min(pageLength, rest.size()))) {
                String encoded = URLEncoder.encode(name, UTF_8);
                boolean isObject = !name.endsWith("/") || name.equals(prefix);
                page.append(
                        isObject
                                ? tag("Contents", tag("Key", encoded))
                                : tag("CommonPrefixes", tag("Prefix", encoded)));
            }
            page.append(tag("IsTruncated", rest.size() > pageLength));
            if (rest.size() > pageLength) {
                page.append(tag("NextContinuationToken", rest.get(pageLength - 1)));
            }
            xml("ListBucketResult", page.toString());
        }

        /** One upload a page. */
        private void listUploads() {
            List<String> ids = uploads.tailMap(query.getOrDefault("upload-id-marker", ""), false).keySet().stream()
                    .filter(id -> uploads.get(id).key.startsWith(query.get("prefix")))
                    .toList();
            String page = tag("IsTruncated", ids.size() > 1);
            if (!ids.isEmpty()) {
                String name = uploads.get(ids.get(0)).key;
                page += tag("NextKeyMarker", name)
                        + tag("NextUploadIdMarker", ids.get(0))
                        + tag(
                                "Upload",
                                tag("Key", name)
                                        + tag("UploadId", ids.get(0))
                                        + tag("Initiated", "2020-01-01T00:00:00.000Z"));
            }
            xml("ListMultipartUploadsResult", page);
        }

        /** Refuses the keys that contain "locked". */
        private void deleteAll() {
            StringBuilder errors = new StringBuilder();
            for (String name : values("Key")) {
                if (name.contains("locked")) {
                    errors.append(tag("Error", tag("Key", name) + tag("Code", "AccessDenied")));
                } else {
                    objects.remove(name);
                }
            }
            xml("DeleteResult", errors.toString());
        }

        private List<String> values(String name) {
            return Pattern.compile(tag(name, "(.*?)"))
                    .matcher(new String(body, UTF_8))
                    .results()
                    .map(match -> match.group(1))
                    .toList();
        }

        private void error(int httpStatus, String code) {
            status = httpStatus;
            xml("Error", tag("Code", code) + tag("Message", "a message"));
        }

        private void xml(String root, String content) {
            response = ("<?xml version=\"1.0\" encoding=\"UTF-8\"?>" + tag(root, content)).getBytes(UTF_8);
        }
    }
}
