package io.stele.index;

import net.openhft.chronicle.algo.hashing.LongHashFunction;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.bytes.RandomDataInput;
import net.openhft.chronicle.hash.AbstractData;
import net.openhft.chronicle.hash.Data;
import net.openhft.chronicle.hash.serialization.DataAccess;
import net.openhft.chronicle.hash.serialization.SizedReader;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireOut;
import org.agrona.UnsafeApi;

/**
 * How keys and values become Chronicle Map's bytes and back: by address, allocating nothing per operation.
 *
 * <p>Chronicle copies these objects for each thread's context; they carry no state worth copying.
 */
final class ChronicleMarshalling {
    private ChronicleMarshalling() {}

    private static Span wrap(Span using, long address, long length) {
        Span span = using == null ? new Span() : using;
        span.wrap(address, (int) length);
        return span;
    }

    /** Bytes in the caller's buffer. */
    static final class SpanAccess extends AbstractData<Span> implements DataAccess<Span> {
        private PointerBytesStore bytes = new PointerBytesStore();
        private Span ref;

        @Override
        public RandomDataInput bytes() {
            return bytes;
        }

        @Override
        public long offset() {
            return 0;
        }

        @Override
        public long size() {
            return ref.length;
        }

        /** The map's hash function without its per-word bounds checks, which cost as much as the rest of a lookup. */
        @Override
        public long hash(LongHashFunction function) {
            return function.hashMemory(ref.address, ref.length);
        }

        /** Eight bytes at a time; the map has compared the lengths. */
        @Override
        public boolean equivalent(RandomDataInput source, long sourceOffset) {
            long other = source.addressForRead(sourceOffset);
            int i = 0;
            for (; i + Long.BYTES <= ref.length; i += Long.BYTES) {
                if (UnsafeApi.getLong(ref.address + i) != UnsafeApi.getLong(other + i)) {
                    return false;
                }
            }
            for (; i < ref.length; i++) {
                if (UnsafeApi.getByte(ref.address + i) != UnsafeApi.getByte(other + i)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public Span get() {
            return ref;
        }

        @Override
        public Span getUsing(Span using) {
            return wrap(using, ref.address, ref.length);
        }

        @Override
        public Data<Span> getData(Span span) {
            ref = span;
            bytes.set(span.address, span.length);
            return this;
        }

        @Override
        public void uninit() {
            ref = null;
        }

        @Override
        public DataAccess<Span> copy() {
            return new SpanAccess();
        }

        @Override
        public void readMarshallable(WireIn wire) {
            bytes = new PointerBytesStore();
        }

        @Override
        public void writeMarshallable(WireOut wire) {}
    }

    /** Bytes inside the map; valid while their segment is locked. */
    static final class SpanReader implements SizedReader<Span> {
        @Override
        @SuppressWarnings("rawtypes")
        public Span read(Bytes in, long size, Span using) {
            return wrap(using, in.addressForRead(in.readPosition()), size);
        }

        @Override
        public void readMarshallable(WireIn wire) {}

        @Override
        public void writeMarshallable(WireOut wire) {}
    }
}
