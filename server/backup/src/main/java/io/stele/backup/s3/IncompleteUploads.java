package io.stele.backup.s3;

import io.stele.backup.BackupFile;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/**
 * The multipart uploads that were neither completed nor aborted, as after a crash. S3 bills them and does not list them
 * with the objects. They are shown as the partial files that they are, so that the rules for deleting those apply.
 */
final class IncompleteUploads {
    private static final Logger LOG = LoggerFactory.getLogger(IncompleteUploads.class);
    private static final long SCAN_INTERVAL_NS = TimeUnit.HOURS.toNanos(1);

    /** A copy to a final name has no partial file. It is abandoned after this time. */
    private static final Duration COPY_AGE_MAX = Duration.ofDays(1);

    private record Found(String path, String uploadId) {}

    private final Bucket bucket;
    private final List<Found> found = new CopyOnWriteArrayList<>();
    private final Map<String, Long> scannedNs = new ConcurrentHashMap<>();

    IncompleteUploads(Bucket bucket) {
        this.bucket = bucket;
    }

    /** The names of the partial files that a series had when it was last scanned. */
    List<String> namesIn(String series) throws IOException {
        String directory = series + "/";
        long nowNs = System.nanoTime();
        scannedNs.values().removeIf(timeNs -> nowNs - timeNs > SCAN_INTERVAL_NS);
        if (!scannedNs.containsKey(series)) {
            try {
                List<Found> current = scan(directory);
                found.removeIf(upload -> upload.path.startsWith(directory));
                found.addAll(current);
            } catch (Refusal e) {
                LOG.warn("backup: cannot clean up incomplete uploads, which stay billed: {}", e.getMessage());
            }
            scannedNs.put(series, nowNs);
        }
        return found.stream()
                .filter(upload -> upload.path.startsWith(directory))
                .map(upload -> upload.path.substring(directory.length()))
                .toList();
    }

    /** Makes the next listing look again. */
    void rescan() {
        scannedNs.clear();
    }

    void abort(String path) throws IOException {
        for (Found upload : List.copyOf(found)) {
            if (upload.path.equals(path)) {
                bucket.abort(path, upload.uploadId);
                found.remove(upload);
            }
        }
    }

    private List<Found> scan(String directory) throws IOException {
        List<Found> uploads = new ArrayList<>();
        ListMultipartUploadsResponse page = null;
        do {
            String keyMarker = page == null ? null : page.nextKeyMarker();
            String idMarker = page == null ? null : page.nextUploadIdMarker();
            page = bucket.call(
                    directory,
                    s3 -> s3.listMultipartUploads(request -> request.bucket(bucket.name())
                            .prefix(bucket.key(directory))
                            .keyMarker(keyMarker)
                            .uploadIdMarker(idMarker)));
            for (MultipartUpload upload : page.uploads()) {
                if (upload.key().startsWith(bucket.key(directory))) {
                    consider(upload, directory, uploads);
                }
            }
            if (page.uploads().isEmpty()
                    || String.valueOf(page.nextUploadIdMarker()).equals(String.valueOf(idMarker))) {
                break;
            }
        } while (Boolean.TRUE.equals(page.isTruncated()));
        return uploads;
    }

    private void consider(MultipartUpload upload, String directory, List<Found> uploads) throws IOException {
        String name = upload.key().substring(bucket.key(directory).length());
        if (name.endsWith(".partial") && !name.contains("/")) {
            uploads.add(new Found(directory + name, upload.uploadId()));
        } else if (BackupFile.parse(directory, name) != null
                && upload.initiated() != null
                && upload.initiated().isBefore(Instant.now().minus(COPY_AGE_MAX))) {
            bucket.abort(directory + name, upload.uploadId());
        }
    }
}
