package io.stele.storage.file.sim;

import java.util.Arrays;

/**
 * Bytes that often become more or fewer, by little and at their end, and that are mostly the same as others: cutting
 * costs nothing, growing only what is new, and a copy is made when the first of two that share their bytes changes.
 * What comes at the end is zeros.
 */
final class SimBytes {
    private byte[] array;
    private int length;
    private boolean isShared;

    /** Takes the array for its own. */
    SimBytes(byte[] array) {
        this.array = array;
        length = array.length;
    }

    /** The same as another one. */
    SimBytes(SimBytes other) {
        set(other);
    }

    /** To read, up to {@link #length()}, until something changes. */
    byte[] array() {
        return array;
    }

    /** To write, up to {@link #length()}, until the length changes or somebody shares it. */
    byte[] writable() {
        if (isShared) {
            array = Arrays.copyOf(array, array.length);
            isShared = false;
        }
        return array;
    }

    int length() {
        return length;
    }

    void resize(int newLength) {
        if (newLength > array.length) {
            byte[] larger = new byte[(int) Math.max(newLength, Math.min(Integer.MAX_VALUE / 2, array.length * 3L / 2))];
            System.arraycopy(array, 0, larger, 0, length);
            array = larger;
            isShared = false;
        } else if (newLength > length) {
            fill(writable(), length, newLength, (byte) 0);
        }
        length = newLength;
    }

    /** Becomes the same as another one. */
    void set(SimBytes other) {
        array = other.array;
        length = other.length;
        isShared = true;
        other.isShared = true;
    }

    /** An array of its own length, for whoever asks. */
    byte[] copy() {
        return Arrays.copyOf(array, length);
    }

    /** Like {@link Arrays#fill}, which is a loop over single bytes in short runs without the optimizing compiler. */
    static void fill(byte[] bytes, int from, int to, byte value) {
        if (from < to) {
            bytes[from] = value;
        }
        for (int done = 1; done < to - from; done *= 2) {
            System.arraycopy(bytes, from, bytes, from + done, Math.min(done, to - from - done));
        }
    }
}
