package io.stele.backup.pack;

import com.google.crypto.tink.StreamingAead;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;

/** One key of a {@link KeyFile}. */
record Key(int id, StreamingAead aead) {
    /** An ID as Tink's tools print it. */
    static String name(int id) {
        return Integer.toUnsignedString(id);
    }

    /** Closing the stream ends the message, and closes {@code out}. */
    OutputStream encrypt(OutputStream out, byte[] associatedData) throws IOException {
        try {
            return aead.newEncryptingStream(out, associatedData);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt with key " + name(id) + ": " + e.getMessage(), e);
        }
    }

    /** The stream yields only bytes that it has authenticated, and otherwise throws {@link IOException}. */
    InputStream decrypt(InputStream in, byte[] associatedData) throws IOException {
        try {
            return aead.newDecryptingStream(in, associatedData);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot decrypt with key " + name(id) + ": " + e.getMessage(), e);
        }
    }
}
