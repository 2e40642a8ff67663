package io.stele.machine.label;

import io.stele.protocol.codec.LabelFormat;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the labels of values. The result depends on the bytes alone, and every member must get the same one: a change
 * needs a new feature level. Reusable on one thread; allocates only for very large label sets.
 */
public final class LabelExtractor {
    private final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    private final JsonLabels json = new JsonLabels(value);
    private final ProtobufLabels protobuf = new ProtobufLabels(value);

    /** Replaces the content of {@code into}. False, and no labels, if the value cannot be parsed. */
    public boolean extract(LabelSource source, DirectBuffer buffer, int offset, int length, Labels into) {
        into.clear();
        if (length == 0) {
            return false;
        }
        value.wrap(buffer, offset, length);
        boolean isProtobuf = source.format() == LabelFormat.KUBERNETES && protobuf.hasMagic();
        boolean isParsed = (isProtobuf ? protobuf.read(into) : json.read(source, into)) && into.finish();
        if (!isParsed) {
            into.clear();
        }
        return isParsed;
    }
}
