package io.stele.backup.s3;

import io.stele.backup.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Sends requests to one bucket, and turns the library's exceptions into {@link IOException}s that name the object. */
final class Bucket {
    private static final Logger LOG = LoggerFactory.getLogger(Bucket.class);

    /** Object metadata by which a writer recognizes its own object, when the response to its write was lost. */
    private static final String WRITE_ID = "stele-write-id";

    /** Enough for the failures of all sources of credentials. */
    private static final int TEXT_LENGTH_MAX = 4000;

    static final String CONTENT_TYPE = "application/octet-stream";

    /** A write with the values of {@code If-None-Match} and {@code If-Match}, either of which may be null. */
    @FunctionalInterface
    interface Write {
        void send(String ifNoneMatch, String ifMatch) throws IOException;
    }

    final S3Location location;

    private final Clients clients;

    Bucket(S3Location location, int attemptCount, Map<String, String> environment) {
        this.location = location;
        clients = new Clients(location, attemptCount, environment);
    }

    String name() {
        return location.bucket();
    }

    String key(String path) {
        return location.key(path);
    }

    <T> T call(String path, Function<S3Client, T> request) throws IOException {
        return send(path, all -> request.apply(all.ordinary()));
    }

    /** For a request that the server may work on for minutes. */
    <T> T callPatiently(String path, Function<S3Client, T> request) throws IOException {
        return send(path, all -> request.apply(all.patient()));
    }

    /** The library's exceptions are not passed on as causes, because they may quote a credential. */
    @SuppressWarnings("UnusedException")
    private <T> T send(String path, Function<Clients, T> request) throws IOException {
        try {
            return request.apply(clients);
        } catch (S3Exception e) {
            if (Refusal.codeOf(e).equals("NoSuchKey")) {
                throw new NoSuchFileException(location.describe(path));
            }
            throw new Refusal(location.describe(path), e, clients.secrets());
        } catch (RuntimeException e) {
            String place = location.describe(path) + ": ";
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof RefusedException) {
                    throw new RefusedException(place + textOf(cause));
                }
                if (cause instanceof CertificateException) {
                    throw new RefusedException(place + "the server's certificate is not trusted: " + textOf(cause)
                            + "; for a private CA, set " + Connections.CA_VARIABLE + " to its PEM file");
                }
            }
            throw new IOException(place + textOf(e));
        }
    }

    private String textOf(Throwable failure) {
        String message = failure.getMessage();
        return Refusal.printable(
                clients.secrets().redact(message == null ? failure.toString() : message), TEXT_LENGTH_MAX);
    }

    /**
     * Writes an object on condition that it does not exist, so that a retry stores no second version. Another write's
     * object, which is a damaged file that is written again, is replaced on condition that it has not changed.
     */
    void writeOnce(String path, String writeId, Write write) throws IOException {
        try {
            write.send("*", null);
        } catch (Refusal e) {
            if (e.is(Refusal.NOT_IMPLEMENTED)) {
                LOG.debug("backup: writing without a condition: {}", e.getMessage());
                write.send(null, null);
            } else if (e.is(Refusal.PRECONDITION_FAILED)) {
                HeadObjectResponse existing = head(path);
                if (!isWrittenBy(existing, writeId)) {
                    write.send(null, existing.eTag());
                }
            } else {
                throw e;
            }
        }
    }

    HeadObjectResponse head(String path) throws IOException {
        return call(path, s3 -> s3.headObject(request -> request.bucket(name()).key(key(path))));
    }

    void delete(String path) throws IOException {
        try {
            call(path, s3 -> s3.deleteObject(request -> request.bucket(name()).key(key(path))));
        } catch (NoSuchFileException e) {
            // S3 itself reports success for an absent object
        }
    }

    /** Does nothing if the upload has been completed or aborted. */
    void abort(String path, String uploadId) throws IOException {
        try {
            call(
                    path,
                    s3 -> s3.abortMultipartUpload(
                            request -> request.bucket(name()).key(key(path)).uploadId(uploadId)));
        } catch (Refusal e) {
            if (!e.is(Refusal.NOT_FOUND)) {
                throw e;
            }
        }
    }

    static Map<String, String> metadata(String writeId) {
        return Map.of(WRITE_ID, writeId);
    }

    static boolean isWrittenBy(HeadObjectResponse object, String writeId) {
        return object.metadata().entrySet().stream()
                .anyMatch(entry -> entry.getKey().equalsIgnoreCase(WRITE_ID)
                        && entry.getValue().equals(writeId));
    }

    /** A body that each attempt reads again, without a copy. */
    static RequestBody body(byte[] bytes, int length) {
        return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(bytes, 0, length), length, CONTENT_TYPE);
    }

    static String contentMd5(byte[] bytes, int length) {
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            md5.update(bytes, 0, length);
            return Base64.getEncoder().encodeToString(md5.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has MD5", e);
        }
    }
}
