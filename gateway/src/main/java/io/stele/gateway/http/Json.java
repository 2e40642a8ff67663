package io.stele.gateway.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stele.gateway.call.DecodedSize;
import io.stele.gateway.call.Method;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Converts messages to and from etcd's JSON: proto field names, 64-bit numbers as strings, bytes in base64, and no
 * fields with default values.
 */
final class Json {
    /**
     * Longer responses are refused, or split on a stream, because printing copies a response several times on the heap.
     * gRPC clients are not affected.
     */
    static final int LENGTH_MAX = 8 * 1024 * 1024;

    /** The longest value counts as no more than this, so that every key can be read. */
    private static final int COUNTED_VALUE_LENGTH_MAX = LENGTH_MAX / 2;

    /** The longest text that goes through the parser: enough for a request of 8 MiB. */
    private static final int PARSED_LENGTH_MAX = 12 * 1024 * 1024;

    static final Status TOO_LONG = Status.RESOURCE_EXHAUSTED.withDescription(
            "stele: JSON response exceeds 8 MiB; page with a limit or use gRPC");

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private static final Pattern EXCEPTION_NAME = Pattern.compile("^[\\w.$]+(Exception|Error): ");

    /** The parser builds a tree of all values, unknown fields included. A message has a few for each element. */
    private static final int VALUES_MAX = 2 * DecodedSize.ELEMENTS_MAX;

    /** The requests of a text, and the heap that they take. */
    record Parsed<Q>(List<Q> requests, long size) {}

    private Json() {}

    /** Whether a response that is not part of a stream is refused. */
    static boolean isTooLong(Object response) {
        int excess = WireMessage.lengthOf(response) - LENGTH_MAX;
        if (excess <= 0) {
            return false;
        }
        int longest = response instanceof WireMessage wire
                ? wire.longestPieceLength()
                : LongValues.longestIn((Message) response);
        return excess > longest - COUNTED_VALUE_LENGTH_MAX;
    }

    /** Prints a response between two strings. Takes ownership of the response; the caller releases the result. */
    static <R> ByteBuf bytes(Channel channel, String before, Method<?, R> method, R response, String after) {
        boolean isLong = WireMessage.lengthOf(response) > LongBuffer.HEAP_LENGTH_MAX;
        Message message = Prototypes.plain(method, response);
        if (!isLong) {
            return HttpReplies.bytes(channel, before + of(message) + after);
        }
        LongValues values = new LongValues();
        return values.putBack(before + of(values.takeOut(message)) + after, channel.alloc());
    }

    /** Like {@link #requests(Method, String)}, for a body of any length that the server accepts. */
    @SuppressWarnings("unchecked") // a message with other values keeps its type
    static <Q> Parsed<Q> requests(Method<Q, ?> method, ByteBuf body) throws InvalidProtocolBufferException {
        if (body.readableBytes() <= PARSED_LENGTH_MAX) {
            return requests(method, body.toString(StandardCharsets.UTF_8));
        }
        LongValues values = new LongValues();
        int length = body.readableBytes();
        Parsed<Q> parsed = requests(method, values.takeOut(body, PARSED_LENGTH_MAX));
        List<Q> requests = parsed.requests().stream()
                .map(request -> (Q) values.putBack((Message) request))
                .toList();
        return new Parsed<>(requests, parsed.size() + length);
    }

    static String of(MessageOrBuilder message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message without Any cannot fail to print", e);
        }
    }

    /**
     * Parses the requests in a text. A method with one request takes the first value and ignores the rest; a streaming
     * method takes all values. An empty text is one empty request, or none for a stream.
     */
    @SuppressWarnings("unchecked") // the prototype is the method's own
    static <Q> Parsed<Q> requests(Method<Q, ?> method, String text) throws InvalidProtocolBufferException {
        boolean isOne = method.descriptor().getType().clientSendsOneMessage();
        List<Q> requests = new ArrayList<>();
        JsonValues values = new JsonValues(text);
        List<String> texts = new ArrayList<>();
        while (values.hasNext() && !(isOne && texts.size() == 1)) {
            texts.add(values.nextValue());
            if (values.count() > VALUES_MAX) {
                throw new InvalidProtocolBufferException(
                        DecodedSize.refusal(Prototypes.request(method).getDescriptorForType())
                                .getDescription());
            }
        }
        for (String one : texts) {
            Message.Builder builder = Prototypes.request(method).newBuilderForType();
            parse(one, builder);
            requests.add((Q) builder.build());
        }
        if (isOne && requests.isEmpty()) {
            requests.add((Q) Prototypes.request(method));
        }
        return new Parsed<>(requests, DecodedSize.of(text.length(), values.count()));
    }

    /**
     * Parses one value into the builder, or throws with a message for the client. Our own check runs first and uses
     * etcd's texts: protobuf's parser accepts input that etcd refuses, and takes seconds for a million-digit number.
     */
    static void parse(String value, Message.Builder into) throws InvalidProtocolBufferException {
        JsonFieldCheck.check(value, into.getDescriptorForType());
        try {
            PARSER.merge(value, into);
        } catch (InvalidProtocolBufferException e) {
            // Java's exception class name means nothing to the client.
            String line = EXCEPTION_NAME.matcher(e.getMessage()).replaceFirst("");
            throw new InvalidProtocolBufferException(line, e);
        }
    }

    /** An error body in the format of etcd's JSON gateway. */
    static String failure(Status status) {
        String text = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        return "{\"code\":" + status.getCode().value() + ",\"message\":" + quoted(text) + ",\"details\":[]}";
    }

    static String quoted(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c == '\n') {
                out.append("\\n");
            } else if (c < ' ') {
                out.append(String.format("\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
