package io.stele.gateway.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.buffer.ByteBuf;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.stelepb.SelectWatchResponse;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonPrinterTest {
    private final Random random = new Random(1);

    @Test
    void shouldPrintEveryResponseAsTheLibraryDoes() throws InvalidProtocolBufferException {
        List<Descriptor> types = Stream.of(RangeResponse.getDescriptor(), SelectWatchResponse.getDescriptor())
                .flatMap(type -> type.getFile().getMessageTypes().stream())
                .filter(type -> type.getName().endsWith("Response"))
                .toList();
        var library = JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
        for (Descriptor type : types) {
            for (int round = 0; round < 10; round++) {
                Message message = message(type, 0);
                assertEquals(library.print(message), print(message), type.getName());
            }
        }
    }

    private static String print(Message message) {
        StringBuilder text = new StringBuilder();
        JsonPrinter printer = new JsonPrinter(message.getDescriptorForType(), WireMessage.of(message));
        while (printer.hasNext()) {
            ByteBuf chunk = printer.next();
            assertTrue(chunk.isReadable() && chunk.readableBytes() < 80 * 1024);
            text.append(chunk.toString(UTF_8));
            chunk.release();
        }
        return text.toString();
    }

    private Message message(Descriptor type, int depth) {
        DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            for (int count = depth > 5 ? 0 : random.nextInt(3); count > 0; count--) {
                if (field.isRepeated()) {
                    builder.addRepeatedField(field, value(field, depth));
                } else {
                    builder.setField(field, value(field, depth));
                }
            }
        }
        return builder.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType(), depth + 1);
            case LONG -> random.nextLong() >> random.nextInt(Long.SIZE);
            case INT -> random.nextInt();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> random.nextBoolean() ? "" : "a \"b\"\n\\ é";
            case ENUM -> field.getEnumType().getValues().get(random.nextInt(2));
            case BYTE_STRING -> {
                byte[] bytes =
                        new byte[random.nextInt(30) == 0 ? 3 * 30 * 1024 + random.nextInt(3) : random.nextInt(9)];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            case FLOAT, DOUBLE -> throw new AssertionError(field.getFullName());
        };
    }
}
