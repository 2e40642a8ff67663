package io.stele.backup.pack;

import static io.stele.backup.pack.PackDescriptor.FOOTER_LENGTH;
import static io.stele.backup.pack.PackDescriptor.SEAL_HEADER_LENGTH;

import io.stele.backup.BackupException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Reads a file in the layout of {@link PackDescriptor}. Damage is a {@link BackupException}, and a failure of the store
 * stays an {@link IOException}.
 */
final class PackedInput extends InputStream {
    private static final int BUFFER_LENGTH = 32 * 1024;

    /** Opens the stored file at its beginning. */
    @FunctionalInterface
    interface Source {
        InputStream open() throws IOException;
    }

    private final String description;
    private final PackDescriptor descriptor;
    private final Key key;
    private final byte[] afterBody;
    private final ByteBuffer seal;
    private long unreadStoredBytes;
    private long unreadBytes;
    private InputStream stored;
    private InputStream body;
    private Inflater inflater;
    private IOException storeFailure;

    /** Opens the seal in the file's last bytes, {@code tail}. {@code key}: null if the file is not encrypted. */
    PackedInput(String path, String description, byte[] tail, PackDescriptor descriptor, Key key) {
        this.description = description;
        this.descriptor = descriptor;
        this.key = key;
        int sealLength = PackDescriptor.sealLength(tail);
        afterBody = Arrays.copyOfRange(tail, tail.length - FOOTER_LENGTH - sealLength, tail.length);
        InputStream sealed = new ByteArrayInputStream(afterBody, 0, sealLength);
        try (InputStream in = key == null ? sealed : key.decrypt(sealed, descriptor.sealAssociatedData(path))) {
            seal = PackDescriptor.wrap(in.readAllBytes());
        } catch (IOException e) {
            throw new BackupException(
                    description + " is damaged: it was changed or renamed, or key " + Key.name(descriptor.keyId())
                            + " is not the one that encrypted it",
                    e);
        }
        unreadStoredBytes = seal.getLong();
        unreadBytes = seal.getLong();
        if (unreadStoredBytes < 0 || unreadBytes < 0) {
            throw damaged(null);
        }
    }

    /** Call it once, before reading. A position within the file's end needs no source. */
    void seek(long position, Source source) throws IOException {
        if (position > unreadBytes) {
            seal.position(SEAL_HEADER_LENGTH + (int) Math.min(position - unreadBytes, seal.remaining()));
            return;
        }
        stored = new BufferedInputStream(source.open(), BUFFER_LENGTH);
        body = key == null ? new StoredBody() : key.decrypt(new StoredBody(), descriptor.bodyAssociatedData());
        if (descriptor.isCompressed()) {
            inflater = new Inflater();
            body = new Inflated(body, inflater);
        }
        skipNBytes(position);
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
        if (body != null) {
            int count = readBody(bytes, offset, length);
            if (count > 0) {
                return count;
            }
            requireEndOfBody();
        }
        int count = Math.min(length, seal.remaining());
        seal.get(bytes, offset, count);
        return count == 0 ? -1 : count;
    }

    private int readBody(byte[] bytes, int offset, int length) throws IOException {
        int count;
        try {
            count = body.read(bytes, offset, length);
        } catch (IOException e) {
            if (storeFailure != null) {
                throw storeFailure; // Tink reports it as a wrong key
            }
            throw damaged(e);
        }
        if (count > unreadBytes) {
            throw damaged(null);
        }
        unreadBytes -= Math.max(0, count);
        return count;
    }

    private void requireEndOfBody() throws IOException {
        if (unreadBytes > 0
                || unreadStoredBytes > 0
                || !Arrays.equals(stored.readNBytes(afterBody.length + 1), afterBody)) {
            throw damaged(null);
        }
        body = null;
    }

    private BackupException damaged(IOException cause) {
        String why =
                key == null ? "it cannot be decompressed" : "it fails authentication with key " + Key.name(key.id());
        return new BackupException(description + " is damaged: " + why, cause);
    }

    @Override
    public void close() throws IOException {
        if (inflater != null) {
            inflater.end();
        }
        if (stored != null) {
            stored.close();
        }
    }

    /** The stored bytes before the seal. */
    private final class StoredBody extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (unreadStoredBytes == 0) {
                return -1;
            }
            try {
                int count = stored.read(bytes, offset, (int) Math.min(length, unreadStoredBytes));
                unreadStoredBytes -= Math.max(0, count);
                return count;
            } catch (IOException e) {
                storeFailure = e;
                throw e;
            }
        }
    }

    /** Ends only with its input, so that the last encrypted segment is authenticated too. */
    private static final class Inflated extends InflaterInputStream {
        Inflated(InputStream in, Inflater inflater) {
            super(in, inflater, BUFFER_LENGTH);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = super.read(bytes, offset, length);
            if (count < 0 && (inf.getRemaining() > 0 || in.read() >= 0)) {
                throw new IOException("bytes follow the compressed data");
            }
            return count;
        }
    }
}
