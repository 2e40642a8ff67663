package io.stele.index;

/** A key's address and length, which pass it to Chronicle Map without a copy. Public because its codecs are. */
public final class KeyRef {
    long address;
    int length;

    KeyRef set(long newAddress, int newLength) {
        address = newAddress;
        length = newLength;
        return this;
    }
}
