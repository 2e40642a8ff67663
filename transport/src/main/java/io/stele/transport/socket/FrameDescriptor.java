package io.stele.transport.socket;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.PrintableText;
import io.stele.protocol.codec.MessageHeaderEncoder;
import org.agrona.DirectBuffer;

/**
 * The byte layout of a native connection, from its first byte.
 *
 * <pre>
 *   client:
 *    0   1   2   3   4    5    6    7       0          4
 *   +---+---+---+---+---+----+----+----+   +----------+------------------------+   +----------+-- ..
 *   | S | T | E | L | E | 00 | 01 | \n |   |  length  |  messages              |   |  length  |  messages
 *   +---+---+---+---+---+----+----+----+   | int32 LE |  (length bytes)        |   +----------+-- ..
 *   preface; byte 6: wire version          +----------+------------------------+
 *                                          frame; the first one holds a ClientHello
 *   server:
 *    0          4
 *   +----------+------------------------+   frames only; the first one holds a ServerHello, or a Goodbye
 *   |  length  |  messages              |
 *   +----------+------------------------+
 * </pre>
 */
public final class FrameDescriptor {
    /** The text of the Goodbye for plaintext on a TLS port. */
    public static final String TLS_REQUIRED = "this port requires TLS: use an https:// endpoint";

    /** The oldest version of the messages that a client or a server may have. It is that of release 0.9.0. */
    public static final int SCHEMA_VERSION_MIN = 6;

    public static final int WIRE_VERSION = 1;
    public static final int PREFACE_LENGTH = 8;
    public static final int LENGTH_LENGTH = 4;
    /** A frame holds at least one message, and a message at least its header. */
    public static final int FRAME_LENGTH_MIN = MessageHeaderEncoder.ENCODED_LENGTH;
    /** The longest frame before the handshake is complete. */
    public static final int HANDSHAKE_FRAME_LENGTH_MAX = 16 * 1024;
    /** The longest frame that a handshake can negotiate. */
    public static final int FRAME_LENGTH_CEILING = 512 * 1024 * 1024;

    private static final DirectBuffer PREFACE =
            new HeapBuffer(new byte[] {'S', 'T', 'E', 'L', 'E', 0, WIRE_VERSION, '\n'});

    private FrameDescriptor() {}

    /** The client's first bytes. Read only. */
    public static DirectBuffer preface() {
        return PREFACE;
    }

    /** Why a client leaves a server of this release, whose version is below {@link #SCHEMA_VERSION_MIN}. */
    public static String serverTooOld(String release) {
        return "the member runs release " + PrintableText.of(release) + "; upgrade it to 0.9.0 or newer";
    }

    /** The payload length of the frame at {@code offset}, as the peer states it: not yet validated. */
    public static int frameLength(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset, LITTLE_ENDIAN);
    }
}
