package io.stele.backup.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** One multipart upload. Its parts are billed until it is completed or aborted. */
final class Multipart {
    /** S3's limit. */
    static final int PARTS_MAX = 10_000;

    private final Bucket bucket;
    private final String path;
    private final String writeId;
    private final String uploadId;
    private final List<CompletedPart> parts = new ArrayList<>();

    Multipart(Bucket bucket, String path, String writeId) throws IOException {
        this.bucket = bucket;
        this.path = path;
        this.writeId = writeId;
        uploadId = bucket.call(
                        path,
                        s3 -> s3.createMultipartUpload(request -> request.bucket(bucket.name())
                                .key(bucket.key(path))
                                .contentType(Bucket.CONTENT_TYPE)
                                .metadata(Bucket.metadata(writeId))))
                .uploadId();
    }

    void upload(byte[] bytes, int length) throws IOException {
        int number = nextNumber();
        String eTag = bucket.call(
                        path,
                        s3 -> s3.uploadPart(
                                request -> request.bucket(bucket.name())
                                        .key(bucket.key(path))
                                        .uploadId(uploadId)
                                        .partNumber(number)
                                        .overrideConfiguration(Clients.timeoutFor(length))
                                        .contentMD5(Bucket.contentMd5(bytes, length)),
                                Bucket.body(bytes, length)))
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(eTag).build());
    }

    void copy(String source, long position, long length) throws IOException {
        int number = nextNumber();
        String eTag = bucket.callPatiently(
                        path,
                        s3 -> s3.uploadPartCopy(request -> request.sourceBucket(bucket.name())
                                .sourceKey(bucket.key(source))
                                .copySourceRange("bytes=" + position + "-" + (position + length - 1))
                                .destinationBucket(bucket.name())
                                .destinationKey(bucket.key(path))
                                .uploadId(uploadId)
                                .partNumber(number)))
                .copyPartResult()
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(eTag).build());
    }

    /** The arguments are those of a {@link Bucket.Write}. */
    void complete(String ifNoneMatch, String ifMatch) throws IOException {
        try {
            bucket.callPatiently(
                    path,
                    s3 -> s3.completeMultipartUpload(request -> request.bucket(bucket.name())
                            .key(bucket.key(path))
                            .uploadId(uploadId)
                            .multipartUpload(upload -> upload.parts(parts))
                            .ifNoneMatch(ifNoneMatch)
                            .ifMatch(ifMatch)));
        } catch (Refusal e) {
            // A retry finds no upload if the first attempt succeeded.
            if (!e.is(Refusal.NOT_FOUND) || !Bucket.isWrittenBy(bucket.head(path), writeId)) {
                throw e;
            }
        }
    }

    void abort() throws IOException {
        bucket.abort(path, uploadId);
    }

    private int nextNumber() throws IOException {
        if (parts.size() == PARTS_MAX) {
            throw new IOException(bucket.location.describe(path) + " needs more than " + PARTS_MAX + " parts");
        }
        return parts.size() + 1;
    }
}
