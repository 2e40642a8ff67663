package io.stele.backup.s3;

import io.stele.backup.BackupStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A file on its way into a bucket, of which at most one part is in memory.
 *
 * <p>A file of one part takes one request. A longer one is uploaded under its temporary name, because the final name
 * contains its length, and is then copied within the bucket.
 */
final class Upload implements BackupStore.Output {
    /**
     * The sizes of an upload, in bytes.
     *
     * @param part of the first parts; later ones are two and four times as long, to stay within S3's 10,000
     * @param copy the longest object that is copied in one request, and the parts of a longer copy
     */
    record Sizes(int part, long copy) {
        static final Sizes DEFAULT = new Sizes(8 << 20, 4L << 30);
    }

    private static final int PARTS_PER_DOUBLING = 1000;
    private static final int DOUBLINGS_MAX = 2;
    private static final long WAIT_MS = 10;

    private final Bucket bucket;
    private final String temporaryPath;
    private final Sizes sizes;
    private final Runnable onLeftOver;
    private final String writeId = UUID.randomUUID().toString();
    private byte[] buffer = new byte[0];
    private int bufferedBytes;
    private long length;
    private Multipart multipart;
    private Multipart copy;
    private FutureTask<Void> publishing;
    private boolean isPublished;

    /** {@code onLeftOver}: told when an incomplete upload could not be aborted. */
    Upload(Bucket bucket, String temporaryPath, Sizes sizes, Runnable onLeftOver) {
        this.bucket = bucket;
        this.temporaryPath = temporaryPath;
        this.sizes = sizes;
        this.onLeftOver = onLeftOver;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (bufferedBytes == partLength()) {
                uploadPart();
            }
            int count = Math.min(bytes.remaining(), partLength() - bufferedBytes);
            if (bufferedBytes + count > buffer.length) {
                buffer = Arrays.copyOf(buffer, Math.min(partLength(), 2 * (bufferedBytes + count)));
            }
            bytes.get(buffer, bufferedBytes, count);
            bufferedBytes += count;
            length += count;
        }
    }

    private int partLength() {
        int partCount = multipart == null ? 0 : multipart.partCount();
        return sizes.part << Math.min(DOUBLINGS_MAX, partCount / PARTS_PER_DOUBLING);
    }

    private void uploadPart() throws IOException {
        if (multipart == null) {
            multipart = new Multipart(bucket, temporaryPath, writeId);
        }
        multipart.upload(buffer, bufferedBytes);
        bufferedBytes = 0;
    }

    @Override
    public void publish(String file) throws IOException {
        if (multipart != null) {
            uploadPart();
            buffer = null;
            multipart.complete(null, null);
            copyTo(file);
            bucket.delete(temporaryPath);
        } else if (file.endsWith(".idle")) {
            put(file, null, null); // the one kind of file that is meant to be replaced
        } else {
            bucket.writeOnce(file, writeId, (ifNoneMatch, ifMatch) -> put(file, ifNoneMatch, ifMatch));
        }
        isPublished = true;
    }

    private void put(String file, String ifNoneMatch, String ifMatch) throws IOException {
        bucket.call(
                file,
                s3 -> s3.putObject(
                        request -> request.bucket(bucket.name())
                                .key(bucket.key(file))
                                .metadata(Bucket.metadata(writeId))
                                .contentMD5(Bucket.contentMd5(buffer, bufferedBytes))
                                .ifNoneMatch(ifNoneMatch)
                                .ifMatch(ifMatch),
                        Bucket.body(buffer, bufferedBytes)));
    }

    private void copyTo(String file) throws IOException {
        if (length <= sizes.copy) {
            bucket.writeOnce(file, writeId, (ifNoneMatch, ifMatch) -> copyWhole(file, ifNoneMatch, ifMatch));
            return;
        }
        copy = new Multipart(bucket, file, writeId);
        for (long position = 0; position < length; position += sizes.copy) {
            copy.copy(temporaryPath, position, Math.min(sizes.copy, length - position));
        }
        bucket.writeOnce(file, writeId, copy::complete);
    }

    private void copyWhole(String file, String ifNoneMatch, String ifMatch) throws IOException {
        bucket.callPatiently(
                file,
                s3 -> s3.copyObject(request -> request.sourceBucket(bucket.name())
                        .sourceKey(bucket.key(temporaryPath))
                        .destinationBucket(bucket.name())
                        .destinationKey(bucket.key(file))
                        .ifNoneMatch(ifNoneMatch)
                        .ifMatch(ifMatch)));
    }

    @Override
    public boolean tryPublish(String file) throws IOException {
        if (publishing == null) {
            publishing = new FutureTask<>(() -> {
                publish(file);
                return null;
            });
            Clients.daemon(publishing).start();
        }
        try {
            publishing.get(WAIT_MS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while publishing " + bucket.location.describe(file));
        }
    }

    /** A file that is being published is whole, so that may go on. */
    @Override
    public void discard() throws IOException {
        if ((publishing != null && !publishing.isDone()) || isPublished || multipart == null) {
            return;
        }
        try {
            if (copy != null) {
                copy.abort();
            }
            multipart.abort();
            bucket.delete(temporaryPath);
        } catch (IOException e) {
            onLeftOver.run();
            throw e;
        }
    }
}
