package io.stele.gateway.json;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.stele.gateway.call.DecodedSize;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the JSON values of a text into messages, in one pass over Gson's tokens. The parser of protobuf-java accepts
 * input that etcd refuses, and takes quadratic time for a long number.
 */
final class JsonFields {
    /**
     * Reading ends at a message of this depth. Only transactions nest, and what has been read by then is far beyond the
     * limit {@code txn-nesting}, so it is refused like any other that exceeds it.
     */
    private static final int DEPTH_MAX = 100;
    /** Unknown fields count too. A message has a few values for each element. */
    private static final int VALUES_MAX = 2 * DecodedSize.ELEMENTS_MAX;
    /** Longer than any valid number. */
    private static final int NUMBER_LENGTH_MAX = 100;
    /** How much of a field's path the error quotes. */
    private static final int SHOWN_LENGTH_MAX = 1000;
    /** The digits of the highest 64-bit number. */
    private static final int DIGITS_MAX = 20;

    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d{1,9})?");

    private final JsonReader in;
    private final Message prototype;
    private int count;
    private boolean isTooDeep;

    JsonFields(String text, Message prototype) {
        in = new JsonReader(new StringReader(text));
        this.prototype = prototype;
    }

    /** The values read so far, nested ones included. */
    int count() {
        return count;
    }

    /** Null after the last message. Throws at the first fault, with a text for the client. */
    @SuppressWarnings("deprecation") // Gson 2.9 has no other switch
    Message next() throws InvalidProtocolBufferException {
        try {
            in.setLenient(count > 0); // only so does Gson begin another value
            boolean isEnd = isTooDeep || in.peek() == JsonToken.END_DOCUMENT;
            in.setLenient(false);
            return isEnd ? null : message(prototype.newBuilderForType(), 0);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException | NumberFormatException e) { // the second from Gson 2.9, for a bad escape
            throw new InvalidProtocolBufferException(
                    describe(e instanceof EOFException ? "unexpected end" : "bad syntax"), e);
        }
    }

    private Message message(Message.Builder into, int depth) throws IOException {
        isTooDeep = depth == DEPTH_MAX;
        expect(JsonToken.BEGIN_OBJECT, "an object");
        in.beginObject();
        Set<Object> seen = new HashSet<>();
        while (!isTooDeep && in.hasNext()) {
            FieldDescriptor field = field(into.getDescriptorForType(), in.nextName());
            if (field != null && !seen.add(field)) {
                throw invalid("duplicate field");
            }
            if (field == null || in.peek() == JsonToken.NULL) {
                skip();
            } else if (field.getContainingOneof() != null && !seen.add(field.getContainingOneof())) {
                throw invalid("a second field of " + field.getContainingOneof().getName());
            } else if (field.isRepeated()) {
                list(into, field, depth);
            } else {
                value(into, field, depth);
            }
        }
        if (!isTooDeep) {
            in.endObject();
        }
        return into.build();
    }

    private void list(Message.Builder into, FieldDescriptor field, int depth) throws IOException {
        expect(JsonToken.BEGIN_ARRAY, "a list");
        in.beginArray();
        while (!isTooDeep && in.hasNext()) {
            value(into, field, depth);
        }
        if (!isTooDeep) {
            in.endArray();
        }
    }

    private static FieldDescriptor field(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getJsonName()) || name.equals(field.getName())) {
                return field;
            }
        }
        return null;
    }

    /** As in etcd, an unknown name of a constant is ignored. */
    private void value(Message.Builder into, FieldDescriptor field, int depth) throws IOException {
        JsonToken token = in.peek();
        Object value = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? message(into.newBuilderForField(field), depth + 1)
                : scalar(field, token);
        if (value != null) {
            var unused = field.isRepeated() ? into.addRepeatedField(field, value) : into.setField(field, value);
        } else if (field.getType() != FieldDescriptor.Type.ENUM || token != JsonToken.STRING) {
            throw invalid("expected " + field.getType().name().toLowerCase(Locale.ROOT));
        }
    }

    /** Null if the token is no value of the field's type. */
    private Object scalar(FieldDescriptor field, JsonToken token) throws IOException {
        countValue();
        boolean isText = token == JsonToken.STRING;
        boolean mayBeNumber = isText || token == JsonToken.NUMBER;
        return switch (field.getType()) {
            case BOOL -> token == JsonToken.BOOLEAN ? (Boolean) in.nextBoolean() : null;
            case STRING -> isText ? in.nextString() : null;
            case BYTES -> isText ? base64(in.nextString()) : null;
            case ENUM -> mayBeNumber ? constant(field.getEnumType(), in.nextString()) : null;
            case INT64 -> mayBeNumber ? integer(in.nextString(), Long.SIZE - 1, true) : null;
            case UINT64 -> mayBeNumber ? integer(in.nextString(), Long.SIZE, false) : null;
            default -> throw new IllegalStateException("no reader for the type of " + field.getFullName());
        };
    }

    private static ByteString base64(String text) {
        boolean isForUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        Base64.Decoder decoder = isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder();
        try {
            return UnsafeByteOperations.unsafeWrap(decoder.decode(text));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static EnumValueDescriptor constant(EnumDescriptor type, String text) {
        Long number = integer(text, Integer.SIZE - 1, true);
        return number == null ? type.findValueByName(text) : type.findValueByNumberCreatingIfUnknown(number.intValue());
    }

    /** Null unless the text is an integer of at most so many bits, not counting the sign. */
    private static Long integer(String text, int bitsMax, boolean isSigned) {
        if (text.length() > NUMBER_LENGTH_MAX || !NUMBER.matcher(text).matches()) {
            return null;
        }
        BigDecimal number = new BigDecimal(text);
        if (number.signum() == 0) {
            return 0L;
        }
        int wholeDigits = number.precision() - number.scale();
        if (wholeDigits <= 0 || wholeDigits > DIGITS_MAX) {
            return null; // before the exponent is applied, which may have nine digits
        }
        BigInteger whole = number.toBigInteger();
        boolean fits = whole.bitLength() <= bitsMax && (isSigned || whole.signum() > 0);
        return fits && number.compareTo(new BigDecimal(whole)) == 0 ? (Long) whole.longValue() : null;
    }

    /** Gson's own skipping would not count the values within. */
    private void skip() throws IOException {
        int depth = 0;
        do {
            switch (in.peek()) {
                case BEGIN_OBJECT -> {
                    countValue();
                    in.beginObject();
                    depth++;
                }
                case BEGIN_ARRAY -> {
                    countValue();
                    in.beginArray();
                    depth++;
                }
                case END_OBJECT -> {
                    in.endObject();
                    depth--;
                }
                case END_ARRAY -> {
                    in.endArray();
                    depth--;
                }
                case NAME -> {
                    var unused = in.nextName();
                }
                default -> {
                    countValue();
                    in.skipValue();
                }
            }
        } while (depth > 0);
    }

    private void expect(JsonToken token, String name) throws IOException {
        countValue();
        if (in.peek() != token) {
            throw invalid("expected " + name);
        }
    }

    private void countValue() throws Json.TooManyValuesException {
        if (++count > VALUES_MAX) {
            throw new Json.TooManyValuesException(
                    DecodedSize.refusal(prototype.getDescriptorForType()).getDescription());
        }
    }

    private InvalidProtocolBufferException invalid(String fault) {
        return new InvalidProtocolBufferException(describe(fault));
    }

    private String describe(String fault) {
        String path = in.getPath();
        return "stele: invalid JSON request: " + fault + " at "
                + path.substring(0, Math.min(path.length(), SHOWN_LENGTH_MAX));
    }
}
