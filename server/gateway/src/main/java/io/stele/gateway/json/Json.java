package io.stele.gateway.json;

import com.google.gson.JsonObject;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.stele.gateway.call.DecodedSize;
import io.stele.gateway.call.Method;
import io.stele.gateway.wire.JsonPrinter;
import io.stele.gateway.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts messages to and from etcd's JSON: proto field names, 64-bit numbers as strings, bytes in base64, and no
 * fields with default values.
 */
public final class Json {
    /** The longest text that goes through the parser: enough for a request of 8 MiB. */
    private static final int PARSED_LENGTH_MAX = 12 * 1024 * 1024;

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /** The requests of a text, and the heap that they take. */
    public record Parsed<Q>(List<Q> requests, long size) {}

    /** A text has more values than the limit {@code request-elements} allows. */
    public static final class TooManyValuesException extends InvalidProtocolBufferException {
        private static final long serialVersionUID = 1;

        TooManyValuesException(String message) {
            super(message);
        }
    }

    private Json() {}

    /** Whether a response should be printed only as fast as the client reads it. */
    public static boolean isLong(Object response) {
        return WireMessage.lengthOf(response) > PacedOutput.PIECE_LENGTH;
    }

    /** Takes ownership of the response. */
    public static <R> JsonPrinter printer(Method<?, R> method, R response) {
        return response instanceof Message message
                ? new JsonPrinter(message.getDescriptorForType(), WireMessage.of(message))
                : new JsonPrinter(Prototypes.response(method).getDescriptorForType(), (WireMessage) response);
    }

    /** A printer for a response of this length, which it gets in parts. */
    public static JsonPrinter printer(Method<?, ?> method, long length) {
        return new JsonPrinter(Prototypes.response(method).getDescriptorForType(), length);
    }

    /** Prints a whole response between two strings. Takes ownership of the response; the caller owns the result. */
    public static <R> WireMessage text(String before, Method<?, R> method, R response, String after) {
        if (response instanceof Message message && !isLong(response)) {
            return WireMessage.json(before + of(message) + after);
        }
        WireMessage text = response instanceof WireMessage wire && wire.isJson()
                ? wire
                : printer(method, response).all();
        return WireMessage.json(before).append(text).append(WireMessage.json(after));
    }

    /** Like {@link #requests(Method, String)}, for a body of any length that the server accepts. */
    @SuppressWarnings("unchecked") // a message with other values keeps its type
    public static <Q> Parsed<Q> requests(Method<Q, ?> method, ByteBuf body) throws InvalidProtocolBufferException {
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
    public static <Q> Parsed<Q> requests(Method<Q, ?> method, String text) throws InvalidProtocolBufferException {
        boolean isOne = method.descriptor().getType().clientSendsOneMessage();
        List<Q> requests = new ArrayList<>();
        JsonFields values = new JsonFields(text, Prototypes.request(method));
        for (Message next = text.isBlank() ? null : values.next(); next != null; next = isOne ? null : values.next()) {
            requests.add((Q) next);
        }
        if (isOne && requests.isEmpty()) {
            requests.add((Q) Prototypes.request(method));
        }
        return new Parsed<>(requests, DecodedSize.of(text.length(), values.count()));
    }

    /** An error body in the format of etcd's JSON gateway. */
    public static String failure(Status status) {
        String text = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        JsonObject json = new JsonObject();
        json.addProperty("code", status.getCode().value());
        json.addProperty("message", text);
        return json.toString();
    }
}
