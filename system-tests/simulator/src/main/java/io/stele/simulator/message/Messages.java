package io.stele.simulator.message;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Decodes the messages of the native protocol. */
public final class Messages {
    /** The {@code wrap} method of an SBE decoder. */
    public interface BodyDecoder<D> {
        D wrap(DirectBuffer buffer, int offset, int blockLength, int version);
    }

    /** The {@code wrapAndApplyHeader} method of an SBE decoder, which refuses a message of another type. */
    public interface FrameDecoder<D> {
        D wrap(DirectBuffer buffer, int offset, MessageHeaderDecoder header);
    }

    private Messages() {}

    /** A sequence that stands before the frame's first message. */
    public static MessageSequence of(byte[] frame) {
        return new MessageSequence().wrap(new UnsafeBuffer(frame), 0, frame.length);
    }

    /** The type of the frame's first message. */
    public static int templateId(byte[] frame) {
        return RequestFrame.templateId(new UnsafeBuffer(frame), 0);
    }

    /** The frame's first message. */
    public static <D> D decode(byte[] frame, FrameDecoder<D> decoder) {
        return decoder.wrap(new UnsafeBuffer(frame), 0, new MessageHeaderDecoder());
    }

    /** The sequence's current message. */
    public static <D> D decode(MessageSequence m, BodyDecoder<D> decoder) {
        return decoder.wrap(m.buffer(), m.bodyOffset(), m.blockLength(), m.version());
    }

    /** A copy of a decoder's next variable field, as in {@code bytes(put::wrapKey)}. */
    public static byte[] bytes(Consumer<DirectBuffer> field) {
        UnsafeBuffer view = new UnsafeBuffer();
        field.accept(view);
        byte[] bytes = new byte[view.capacity()];
        view.getBytes(0, bytes);
        return bytes;
    }

    /** The sequence's current message, which is a key-value pair. */
    public static Change pair(MessageSequence m) {
        KeyValueDecoder d = decode(m, new KeyValueDecoder()::wrap);
        byte[] key = bytes(d::wrapKey);
        return new Change(d.modRevision(), key, d.createRevision(), d.version(), d.lease(), bytes(d::wrapValue), null);
    }

    /** All key-value pairs of a reply. */
    public static List<Change> pairs(byte[] answer) {
        List<Change> pairs = new ArrayList<>();
        for (MessageSequence m = of(answer); m.next(); ) {
            if (m.templateId() == KeyValueDecoder.TEMPLATE_ID) {
                pairs.add(pair(m));
            }
        }
        return pairs;
    }
}
