package io.stele.backup.s3;

import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Downloads the next short log segments while one is read, each with one request. A day has 86,400 segments, which
 * would otherwise take three round trips each, one after the other. Segments never change, so the copies stay valid.
 */
final class ReadAhead implements BackupStore {
    private static final int THREAD_COUNT = 8;
    private static final int AHEAD_COUNT = 16;
    private static final int SEGMENTS_MAX = 2 * AHEAD_COUNT;
    private static final int SEGMENT_LENGTH_MAX = 1 << 20;
    private static final int LISTINGS_MAX = 4;

    private final BackupStore store;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREAD_COUNT, THREAD_COUNT, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Clients::daemon);
    private final Map<String, List<String>> listings = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, Future<byte[]>> segments = new LinkedHashMap<>(16, 0.75f, true);

    ReadAhead(BackupStore store) {
        this.store = store;
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = store.list(directory);
        synchronized (this) {
            listings.put(directory, List.copyOf(names));
            if (listings.size() > LISTINGS_MAX) {
                listings.remove(listings.keySet().iterator().next());
            }
        }
        return names;
    }

    @Override
    public InputStream read(String file, long position) throws IOException {
        byte[] bytes = whole(file);
        if (bytes == null) {
            return store.read(file, position);
        }
        int from = (int) Math.min(position, bytes.length);
        return new ByteArrayInputStream(bytes, from, bytes.length - from);
    }

    @Override
    public byte[] readTail(String file, int length) throws IOException {
        byte[] bytes = whole(file);
        return bytes == null
                ? store.readTail(file, length)
                : Arrays.copyOfRange(bytes, Math.max(0, bytes.length - length), bytes.length);
    }

    /** Null unless the file is a short segment. */
    private byte[] whole(String file) throws IOException {
        Future<byte[]> download = request(file);
        try {
            return download == null ? null : download.get();
        } catch (ExecutionException e) {
            synchronized (this) {
                segments.remove(file);
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading " + describe(file));
        }
    }

    private synchronized Future<byte[]> request(String file) {
        int slash = file.lastIndexOf('/');
        String directory = file.substring(0, Math.max(0, slash));
        String name = file.substring(slash + 1);
        start(directory, name);
        Future<byte[]> download = segments.get(file);
        List<String> names = listings.getOrDefault(directory, List.of());
        int position = Collections.binarySearch(names, name);
        if (download != null && position >= 0) {
            names.stream().skip(position + 1L).limit(AHEAD_COUNT).forEach(next -> start(directory, next));
        }
        while (segments.size() > SEGMENTS_MAX) {
            segments.remove(segments.keySet().iterator().next());
        }
        return download;
    }

    private void start(String directory, String name) {
        BackupFile file = BackupFile.parse(directory, name);
        boolean isShort = file != null && !file.isSnapshot() && file.length() <= SEGMENT_LENGTH_MAX;
        if (isShort && segments.get(file.path()) == null) {
            segments.put(file.path(), threads.submit(() -> download(file.path())));
        }
    }

    private byte[] download(String path) throws IOException {
        try (InputStream in = store.read(path, 0)) {
            byte[] bytes = in.readNBytes(SEGMENT_LENGTH_MAX);
            return in.read() < 0 ? bytes : null;
        }
    }

    @Override
    public String describe(String path) {
        return store.describe(path);
    }

    @Override
    public void checkPresent() throws IOException {
        store.checkPresent();
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        throw readOnly();
    }

    @Override
    public Output create(String temporaryFile) throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(String path) throws IOException {
        throw readOnly();
    }

    private IOException readOnly() {
        return new IOException(describe("") + " is open for reading only");
    }
}
