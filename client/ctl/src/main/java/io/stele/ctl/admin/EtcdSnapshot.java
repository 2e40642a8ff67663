package io.stele.ctl.admin;

import io.stele.protocol.snapshot.SnapshotException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The file that etcd sends as a snapshot: a bbolt database, followed by its SHA-256. */
final class EtcdSnapshot {
    private static final int MAGIC_OFFSET = 16;
    private static final int MAGIC = 0xED0CDAED;

    private EtcdSnapshot() {}

    static boolean matches(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            ByteBuffer begin = ByteBuffer.allocate(MAGIC_OFFSET + Integer.BYTES);
            int found = begin.put(in.readNBytes(begin.capacity())).getInt(MAGIC_OFFSET);
            return found == MAGIC || Integer.reverseBytes(found) == MAGIC; // in the server's byte order
        }
    }

    static void verify(Path file) throws IOException {
        MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            byte[] block = new byte[64 * 1024];
            for (long left = Files.size(file) - sha256.getDigestLength(); left > 0; left -= block.length) {
                int length = (int) Math.min(left, block.length);
                in.readFully(block, 0, length);
                sha256.update(block, 0, length);
            }
            if (!MessageDigest.isEqual(sha256.digest(), in.readAllBytes())) {
                throw new SnapshotException(file + " is damaged: it does not end with its SHA-256");
            }
        }
    }
}
