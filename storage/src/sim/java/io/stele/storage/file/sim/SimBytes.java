package io.stele.storage.file.sim;

import java.util.Arrays;

/**
 * A resizable, copy-on-write byte array. Shrinking is free and growing appends zeros. Instances share their storage
 * until one of them is modified.
 */
final class SimBytes {
    private byte[] array;
    private int length;
    private boolean isShared;

    /** Takes ownership of the array. */
    SimBytes(byte[] array) {
        this.array = array;
        length = array.length;
    }

    /** Creates a copy that shares the other's storage. */
    SimBytes(SimBytes other) {
        set(other);
    }

    /** The array for reading, up to {@link #length()}; valid until the next change. */
    byte[] array() {
        return array;
    }

    /** The array for writing, up to {@link #length()}; valid until it is resized or shared. */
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

    /** Becomes a copy that shares the other's storage. */
    void set(SimBytes other) {
        array = other.array;
        length = other.length;
        isShared = true;
        other.isShared = true;
    }

    /** An unshared array of exactly this length. */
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
