package io.stele.backup.s3;

import io.stele.backup.BackupStore;
import io.stele.backup.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/**
 * A backup under a prefix of a bucket, with the names that it has in a directory. Constructing it does no I/O, and it
 * never creates the bucket. Members that share it rely on listings that show every finished write.
 */
public final class S3Store implements BackupStore {
    /** Of the library, in quick succession. Longer waits are the caller's. */
    private static final int ATTEMPTS = 3;

    /** S3's limit. */
    private static final int DELETIONS_PER_REQUEST = 1000;

    private final Bucket bucket;
    private final Upload.Sizes sizes;
    private final IncompleteUploads uploads;
    private final boolean listsUploads;

    S3Store(S3Location location, Map<String, String> environment, Upload.Sizes sizes, boolean listsUploads) {
        this.sizes = sizes;
        this.listsUploads = listsUploads;
        bucket = new Bucket(location, ATTEMPTS, environment);
        uploads = new IncompleteUploads(bucket);
    }

    /** For members, and for pruning. */
    public static BackupStore forWriting(S3Location location) {
        return new S3Store(location, System.getenv(), Upload.Sizes.DEFAULT, true);
    }

    /** For the commands that read a backup. They need only the permissions to list and to get objects. */
    public static BackupStore forReading(S3Location location) {
        return new ReadAhead(new S3Store(location, System.getenv(), Upload.Sizes.DEFAULT, false));
    }

    /** A bucket cannot be unmounted, and each request fails if it is missing. */
    @Override
    public void checkPresent() {}

    @Override
    public List<String> list(String directory) throws IOException {
        String prefix = bucket.key(directory.isEmpty() ? "" : directory + "/");
        Set<String> names = new TreeSet<>();
        String token = null;
        do {
            String previous = token;
            ListObjectsV2Response page = bucket.call(
                    directory,
                    s3 -> s3.listObjectsV2(request -> request.bucket(bucket.name())
                            .prefix(prefix)
                            .delimiter("/")
                            .encodingType(EncodingType.URL)
                            .continuationToken(previous)));
            page.contents().forEach(object -> addName(object.key(), prefix, names));
            page.commonPrefixes().forEach(common -> addName(common.prefix(), prefix, names));
            // Only this flag ends a listing: a page may be short or empty.
            token = Boolean.TRUE.equals(page.isTruncated()) ? page.nextContinuationToken() : null;
            if (Boolean.TRUE.equals(page.isTruncated()) && (token == null || token.equals(previous))) {
                throw new IOException(describe(directory) + ": the server cut a listing short and cannot continue it");
            }
        } while (token != null);
        if (listsUploads && !directory.isEmpty() && !directory.contains("/")) {
            names.addAll(uploads.namesIn(directory));
        }
        if (names.isEmpty() && !directory.isEmpty()) {
            throw new NoSuchFileException(describe(directory));
        }
        return new ArrayList<>(names);
    }

    /** Leaves out the object by which a console marks the folder itself. */
    private static void addName(String key, String prefix, Set<String> names) {
        int end = key.endsWith("/") ? key.length() - 1 : key.length();
        if (key.startsWith(prefix) && end > prefix.length()) {
            names.add(key.substring(prefix.length(), end));
        }
    }

    @Override
    public void createDirectory(String directory) {}

    @Override
    public InputStream read(String file, long position) throws IOException {
        return Download.from(bucket, file, position);
    }

    @Override
    public byte[] readTail(String file, int length) throws IOException {
        return Download.tail(bucket, file, length);
    }

    @Override
    public Output create(String temporaryFile) {
        return new Upload(bucket, temporaryFile, sizes, uploads::rescan);
    }

    /** Sends nothing for a series or a group of segments: a server with real directories might delete their files. */
    @Override
    public void delete(String path) throws IOException {
        int slash = path.lastIndexOf('/');
        if (slash >= 0 && path.indexOf('.', slash) >= 0) {
            uploads.abort(path);
            bucket.delete(path);
        }
    }

    @Override
    public void deleteAll(List<String> files) throws IOException {
        for (String file : files) {
            uploads.abort(file);
        }
        for (int from = 0; from < files.size(); from += DELETIONS_PER_REQUEST) {
            List<String> batch = files.subList(from, Math.min(files.size(), from + DELETIONS_PER_REQUEST));
            try {
                deleteBatch(batch);
            } catch (Refusal e) {
                if (!e.is(Refusal.NOT_IMPLEMENTED)) {
                    throw e;
                }
                BackupStore.super.deleteAll(batch);
            }
        }
    }

    /** The response has status 200 even if it lists failures. */
    private void deleteBatch(List<String> files) throws IOException {
        List<ObjectIdentifier> objects = files.stream()
                .map(file -> ObjectIdentifier.builder().key(bucket.key(file)).build())
                .toList();
        DeleteObjectsResponse response = bucket.call(
                files.get(0),
                s3 -> s3.deleteObjects(request -> request.bucket(bucket.name())
                        .delete(all -> all.objects(objects).quiet(true))));
        for (S3Error error : response.errors()) {
            if (!"NoSuchKey".equals(error.code())) {
                String problem = "cannot delete s3://" + bucket.name() + "/"
                        + Refusal.printable(error.key() + ": " + error.code() + ": " + error.message());
                throw "AccessDenied".equals(error.code()) ? new RefusedException(problem) : new IOException(problem);
            }
        }
    }

    @Override
    public String describe(String path) {
        return bucket.location.describe(path);
    }
}
