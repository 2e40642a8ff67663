package io.stele.backup.s3;

import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Streams an object. After a broken connection it continues from the same position of the same version. */
final class Download extends InputStream {
    /** New connections in a row that may deliver nothing. */
    private static final int RESUMES_MAX = 3;

    private final Bucket bucket;
    private final String path;
    private ResponseInputStream<GetObjectResponse> in;
    private String eTag;
    private long position;
    private long end;

    private Download(Bucket bucket, String path) {
        this.bucket = bucket;
        this.path = path;
    }

    /** The position may be beyond the end. */
    static InputStream from(Bucket bucket, String path, long position) throws IOException {
        Download download = new Download(bucket, path);
        try {
            download.open(position == 0 ? null : "bytes=" + position + "-");
        } catch (Refusal e) {
            if (e.is(Refusal.RANGE_NOT_SATISFIABLE)) {
                return InputStream.nullInputStream();
            }
            throw e;
        }
        download.requireAt(position);
        return download;
    }

    static byte[] tail(Bucket bucket, String path, int length) throws IOException {
        try (Download download = new Download(bucket, path)) {
            try {
                download.open("bytes=-" + length);
            } catch (Refusal e) {
                if (!e.is(Refusal.RANGE_NOT_SATISFIABLE)) {
                    throw e;
                }
                download.open(null); // it is empty, or the vendor refuses a range that is longer than the object
            }
            download.requireAt(Math.max(0, download.end - length));
            return download.readNBytes(length);
        }
    }

    private void open(String range) throws IOException {
        in = bucket.call(
                path,
                s3 -> s3.getObject(request -> request.bucket(bucket.name())
                        .key(bucket.key(path))
                        .range(range)
                        .ifMatch(eTag)));
        GetObjectResponse response = in.response();
        eTag = response.eTag();
        String contentRange = response.contentRange();
        if (response.contentLength() == null || (contentRange != null && !contentRange.matches("bytes \\d{1,18}-.*"))) {
            throw giveUp("the response has no valid length");
        }
        position = contentRange == null ? 0 : Long.parseLong(contentRange.split("[ -]", -1)[1]);
        end = position + response.contentLength();
    }

    private void requireAt(long wanted) throws IOException {
        if (position != wanted) {
            throw giveUp("the server ignored the Range header");
        }
    }

    private IOException giveUp(String problem) throws IOException {
        close();
        return new IOException(bucket.location.describe(path) + ": " + problem);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        for (int resumeCount = 0; position < end; resumeCount++) {
            String problem = "the connection was closed";
            try {
                int count = in.read(bytes, offset, length);
                if (count > 0) {
                    position += count;
                    return count;
                }
            } catch (IOException | SdkException e) {
                problem = Refusal.printable(e.getMessage());
            }
            if (resumeCount == RESUMES_MAX) {
                throw giveUp("the download broke off: " + problem);
            }
            close();
            long wanted = position;
            open("bytes=" + wanted + "-");
            requireAt(wanted);
        }
        return -1;
    }

    @Override
    public void close() throws IOException {
        if (in != null) {
            in.close();
        }
    }
}
