package io.stele.backup.pack;

import static io.stele.backup.pack.PackDescriptor.END_LENGTH;

import io.stele.backup.BackupStore;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.function.UnaryOperator;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/** Writes a file in the layout of {@link PackDescriptor}. Not even its temporary file holds plain text. */
final class PackedOutput implements BackupStore.Output {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int BUFFER_LENGTH = 32 * 1024;

    private final BackupStore.Output output;
    private final UnaryOperator<String> storedPath;
    private final Key key;
    private final PackDescriptor descriptor;
    private final Deflater deflater;
    private final OutputStream body;

    /** The bytes that may yet turn out to be the end. */
    private final ByteBuffer pending = ByteBuffer.allocate(BUFFER_LENGTH + END_LENGTH);

    private long bodyLength;
    private long storedLength;
    private boolean isSealed;

    /** {@code key}: null not to encrypt. {@code storedPath}: maps a path to that in the underlying store. */
    PackedOutput(BackupStore.Output output, UnaryOperator<String> storedPath, Key key, boolean isCompressed)
            throws IOException {
        this.output = output;
        this.storedPath = storedPath;
        this.key = key;
        byte[] fileId = new byte[PackDescriptor.FILE_ID_LENGTH];
        RANDOM.nextBytes(fileId);
        descriptor = PackDescriptor.of(fileId, key == null ? null : key.id(), isCompressed);
        OutputStream stored = new BufferedOutputStream(new Sink(), BUFFER_LENGTH);
        OutputStream encrypted = key == null ? stored : key.encrypt(stored, descriptor.bodyAssociatedData());
        deflater = isCompressed ? new Deflater(Deflater.BEST_SPEED) : null;
        body = isCompressed ? new DeflaterOutputStream(encrypted, deflater, BUFFER_LENGTH) : encrypted;
    }

    @Override
    public void expect(long lengthMax) {
        output.expect(lengthMax);
    }

    @Override
    public boolean isReady() throws IOException {
        return output.isReady();
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int count = Math.min(bytes.remaining(), pending.remaining());
            pending.put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            if (!pending.hasRemaining()) {
                writeAllButEnd();
            }
        }
    }

    private void writeAllButEnd() throws IOException {
        int count = Math.max(0, pending.position() - END_LENGTH);
        body.write(pending.array(), 0, count);
        bodyLength += count;
        pending.flip().position(count).compact();
    }

    @Override
    public void publish(String file) throws IOException {
        seal(file);
        output.publish(storedPath.apply(file));
    }

    @Override
    public boolean tryPublish(String file) throws IOException {
        seal(file);
        return output.tryPublish(storedPath.apply(file));
    }

    private void seal(String file) throws IOException {
        if (isSealed) {
            return;
        }
        writeAllButEnd();
        body.close();
        release();
        ByteArrayOutputStream seal = new ByteArrayOutputStream();
        try (OutputStream out = key == null ? seal : key.encrypt(seal, descriptor.sealAssociatedData(file))) {
            out.write(PackDescriptor.wrap(new byte[PackDescriptor.SEAL_HEADER_LENGTH])
                    .putLong(storedLength)
                    .putLong(bodyLength)
                    .array());
            out.write(pending.array(), 0, pending.position());
        }
        output.write(ByteBuffer.wrap(descriptor.withFooter(seal.toByteArray())));
        isSealed = true;
    }

    @Override
    public void discard() throws IOException {
        release();
        output.discard();
    }

    private void release() {
        if (deflater != null) {
            deflater.end();
        }
    }

    private final class Sink extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            output.write(ByteBuffer.wrap(bytes, offset, length));
            storedLength += length;
        }
    }
}
