package io.stele.backup.s3;

import io.stele.backup.BackupStore;
import io.stele.backup.RetryPolicy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file on its way into a bucket, of which at most two parts are in memory: one that another thread sends, and
 * the next.
 *
 * <p>A file of one part takes one request. A longer one is uploaded under its temporary name, because the final name
 * contains its length, and is then copied within the bucket.
 */
final class Upload implements BackupStore.Output {
    /**
     * The sizes of an upload, in bytes.
     *
     * @param part of each part but the last, which R2 requires to be equal; more if the file needs over 5,000
     * @param copy the longest object that is copied in one request, and the parts of a longer copy
     */
    record Sizes(int part, long copy) {
        static final Sizes DEFAULT = new Sizes(8 << 20, 4L << 30);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);
    private static final int PART_LENGTH_MAX = 1 << 30;

    /** A part is repeated for this long, so that a short outage does not cost all the parts before it. */
    private static final long PART_RETRY_MS_MAX = TimeUnit.MINUTES.toMillis(5);

    private static final long WAIT_MS = 10;

    private final Bucket bucket;
    private final String temporaryPath;
    private final Sizes sizes;
    private final Runnable onLeftOver;
    private final String writeId = UUID.randomUUID().toString();
    private byte[] buffer = new byte[0];
    private byte[] spare = buffer;
    private int partLength;
    private int bufferedBytes;
    private long length;
    private Multipart multipart;
    private Multipart copy;
    private FutureTask<Void> sending;
    private FutureTask<Void> publishing;
    private volatile boolean isDiscarded;
    private boolean isPublished;

    /** {@code onLeftOver}: told when an incomplete upload could not be aborted. */
    Upload(Bucket bucket, String temporaryPath, Sizes sizes, Runnable onLeftOver) {
        this.bucket = bucket;
        this.temporaryPath = temporaryPath;
        this.sizes = sizes;
        this.onLeftOver = onLeftOver;
        partLength = sizes.part;
    }

    @Override
    public void expect(long lengthMax) {
        assert length == 0;
        partLength = (int) Math.min(PART_LENGTH_MAX, Math.max(sizes.part, lengthMax / (Multipart.PARTS_MAX / 2)));
    }

    @Override
    public boolean isReady() throws IOException {
        return await(sending, WAIT_MS);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (bufferedBytes == partLength) {
                uploadPart();
            }
            int count = Math.min(bytes.remaining(), partLength - bufferedBytes);
            if (bufferedBytes + count > buffer.length) {
                buffer = Arrays.copyOf(buffer, (int) Math.min(partLength, 2L * (bufferedBytes + count)));
            }
            bytes.get(buffer, bufferedBytes, count);
            bufferedBytes += count;
            length += count;
        }
    }

    private void uploadPart() throws IOException {
        if (multipart == null) {
            multipart = new Multipart(bucket, temporaryPath, writeId);
        }
        await(sending, Long.MAX_VALUE);
        byte[] part = buffer;
        int count = bufferedBytes;
        sending = start(() -> new RetryPolicy(PART_RETRY_MS_MAX, SystemNanoClock.INSTANCE, this::pause).call(() -> {
            multipart.upload(part, count);
            return null;
        }));
        buffer = spare;
        spare = part;
        bufferedBytes = 0;
    }

    private void pause(IOException failure, long pauseMs) {
        LOG.debug("backup: sending a part again in {} ms: {}", pauseMs, failure.getMessage());
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        if (isDiscarded) {
            throw new CancellationException("the upload was discarded");
        }
    }

    @Override
    public void publish(String file) throws IOException {
        if (multipart != null) {
            uploadPart();
            await(sending, Long.MAX_VALUE);
            buffer = null;
            spare = null;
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
                                .overrideConfiguration(Clients.timeoutFor(bufferedBytes))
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
            publishing = start(() -> {
                publish(file);
                return null;
            });
        }
        return await(publishing, WAIT_MS);
    }

    private static FutureTask<Void> start(Callable<Void> work) {
        FutureTask<Void> task = new FutureTask<>(work);
        Clients.daemon(task).start();
        return task;
    }

    /** Whether a task, which may be null, is done. Throws its failure. */
    private boolean await(FutureTask<Void> task, long waitMs) throws IOException {
        try {
            if (task != null) {
                task.get(waitMs, TimeUnit.MILLISECONDS);
            }
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while writing " + bucket.location.describe(temporaryPath));
        }
    }

    /** A file that is being published is whole, so that may go on. */
    @Override
    public void discard() throws IOException {
        if ((publishing != null && !publishing.isDone()) || isPublished || multipart == null) {
            return;
        }
        isDiscarded = true;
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
