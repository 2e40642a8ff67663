package io.stele.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.view.AuthChangeView;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.CompareView;
import io.stele.protocol.view.DeleteRangeView;
import io.stele.protocol.view.KeyRangeView;
import io.stele.protocol.view.PutView;
import io.stele.protocol.view.RequestHead;
import io.stele.protocol.view.SelectorView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;

/** Each view finds the bytes that were written, at any offset, and behind the longer block of a newer sender. */
final class ViewsTest {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageSequence message = new MessageSequence();

    @Test
    void shouldLocateTheFieldsOfEachRequest() {
        PutView put = new PutView();
        check("PutRequest", next -> List.of(put.wrap(next).key(), put.value()));
        DeleteRangeView delete = new DeleteRangeView();
        check("DeleteRangeRequest", next -> List.of(delete.wrap(next).key(), delete.rangeEnd()));
        CompareView compare = new CompareView();
        check("Compare", next -> List.of(compare.wrap(next).key(), compare.rangeEnd(), compare.value()));
        SelectorView select = new SelectorView();
        for (String name : List.of("SelectRequest", "SelectWatchRequest")) {
            check(name, next -> List.of(select.wrap(next).key(), select.rangeEnd(), select.selector()));
        }
        AuthChangeView auth = new AuthChangeView();
        check(
                "AuthChangeRequest",
                next -> List.of(auth.wrap(next).name(), auth.role(), auth.passwordHash(), auth.key(), auth.rangeEnd()));
    }

    /** Takes the messages from the schema, so that authorization cannot miss a new one. */
    @Test
    void shouldLocateTheKeyRangeOfEveryRequestThatBeginsWithOne() throws Exception {
        KeyRangeView range = new KeyRangeView();
        int count = 0;
        for (Element element : MessageTableTest.messages()) {
            String name = element.getAttribute("name");
            List<String> firstFields = MessageTableTest.children(element, "data").stream()
                    .map(field -> field.getAttribute("name"))
                    .limit(2)
                    .toList();
            if (firstFields.equals(List.of("key", "rangeEnd"))
                    && MessageTable.kind(templateId(name)) != MessageTable.Kind.REPLY_PART) {
                check(name, next -> List.of(range.wrap(next).key(), range.rangeEnd()));
                count++;
            }
        }
        assertEquals(7, count);
    }

    @Test
    void shouldRefuseAMessageOfAnotherType() {
        message.first(buffer, 0, Requests.put(buffer, 0, 1, "k", new byte[3]));
        assertThrows(MalformedMessageException.class, () -> message.decode(new RangeRequestDecoder()));
        assertThrows(IllegalArgumentException.class, () -> new KeyRangeView().wrap(message));
    }

    @Test
    void shouldReadTheSessionOnlyWhereTheSchemaHasOne() {
        write(PutRequestDecoder.TEMPLATE_ID, new SplittableRandom(1));
        PutRequestDecoder put = message.decode(new PutRequestDecoder());
        assertEquals(List.of(put.sessionId(), put.sequence()), List.of(message.sessionId(), message.sessionSequence()));
        write(RangeRequestDecoder.TEMPLATE_ID, new SplittableRandom(1));
        assertEquals(List.of(0L, 0L), List.of(message.sessionId(), message.sessionSequence()));
    }

    @Test
    void shouldFindWhatIsLeftOfTheFirstKeyWhereverARequestIsCutOff() {
        int putOffset = Requests.txn(buffer, Requests.txn(buffer, 0, 0, 1, 0), 0, 1, 0);
        int end = Requests.put(buffer, putOffset, 1, "the key", new byte[5]);
        BytesView whole = new PutView()
                .wrap(message.first(buffer, putOffset, end - putOffset))
                .key();
        for (int limit = 0; limit <= end; limit++) {
            RequestHead head = new RequestHead();
            BytesView key = new BytesView();
            boolean isFound = head.wrap(new UnsafeBuffer(Arrays.copyOf(buffer.byteArray(), limit)), 0, limit)
                    && head.nextField(key);
            if (limit < whole.offset()) {
                assertFalse(isFound, "limit " + limit);
            } else {
                assertTrue(isFound, "limit " + limit);
                assertArrayEquals(
                        Arrays.copyOf(whole.copy(), Math.min(whole.length(), limit - whole.offset())), key.copy());
            }
        }
    }

    private void check(String name, Function<MessageSequence, List<BytesView>> view) {
        for (int seed = 0; seed < 100; seed++) {
            List<byte[]> written = write(templateId(name), new SplittableRandom(seed));
            List<BytesView> found = view.apply(message);
            for (int i = 0; i < found.size(); i++) {
                assertArrayEquals(written.get(i), found.get(i).copy(), name + ", field " + i + ", seed " + seed);
            }
        }
    }

    private static int templateId(String name) {
        return IntStream.rangeClosed(0, MessageTable.TEMPLATE_ID_MAX)
                .filter(id -> MessageTable.name(id).equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Writes a message with random content, moves to it, and returns its variable-length fields. */
    private List<byte[]> write(int templateId, SplittableRandom random) {
        int offset = random.nextInt(20);
        byte[] block = new byte[MessageTable.blockLengthMin(templateId) + random.nextInt(3)];
        random.nextBytes(block);
        new MessageHeaderEncoder()
                .wrap(buffer, offset)
                .blockLength(block.length)
                .templateId(templateId)
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(MessageHeaderEncoder.SCHEMA_VERSION);
        buffer.putBytes(offset + MessageHeaderEncoder.ENCODED_LENGTH, block);
        int end = offset + MessageHeaderEncoder.ENCODED_LENGTH + block.length;
        List<byte[]> fields = new ArrayList<>();
        for (int i = 0; i < MessageTable.variableCount(templateId); i++) {
            byte[] field = new byte[random.nextInt(6)];
            random.nextBytes(field);
            fields.add(field);
            buffer.putInt(end, field.length, LITTLE_ENDIAN);
            buffer.putBytes(end + Integer.BYTES, field);
            end += Integer.BYTES + field.length;
        }
        message.first(buffer, offset, end - offset);
        return fields;
    }
}
