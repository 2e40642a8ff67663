package io.stele.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.log.Entry;
import io.stele.consensus.log.LogReader;
import io.stele.protocol.Crc32c;
import io.stele.protocol.Crc32cAlgebra;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.ChecksummedFrame;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

final class MessageCodecTest {

    private final Random random = new Random(11);
    private final Map<Long, Integer> verified = new HashMap<>();
    private final MessageWriter writer = new MessageWriter(verified::put);
    private final MessageReader reader = new MessageReader();

    /** A log of random entries, all of one term. */
    private static final class Log implements LogReader {
        private final List<byte[]> payloads = new ArrayList<>();
        private final long term;

        private Log(long term) {
            this.term = term;
        }

        @Override
        public long firstIndex() {
            return 1;
        }

        @Override
        public long lastIndex() {
            return payloads.size();
        }

        @Override
        public long term(long logIndex) {
            return logIndex == 0 ? 0 : term;
        }

        @Override
        public boolean read(long logIndex, Entry into) {
            byte[] payload = payloads.get((int) logIndex - 1);
            into.wrap(logIndex, term, Entry.COMMAND, new UnsafeBuffer(payload), 0, payload.length);
            return true;
        }
    }

    private Message read() {
        return reader.read(5, 6, writer.buffer(), 0, writer.length());
    }

    private Message read(String hex) {
        byte[] frame = HexFormat.of().parseHex(hex);
        return reader.read(5, 6, new UnsafeBuffer(frame), 0, frame.length);
    }

    /** Returns the frame in hexadecimal. */
    private String write(Message message) {
        if (message.type() == MessageType.APPEND) {
            Log log = new Log(message.logTerm());
            log.payloads.addAll(Collections.nCopies(99, new byte[] {1, 2, 3}));
            assertTrue(writer.writeAppend(new PendingAppend().set(message), log));
        } else {
            writer.write(message);
        }
        byte[] frame = new byte[writer.length()];
        writer.buffer().getBytes(0, frame);
        return HexFormat.of().formatHex(frame);
    }

    /** The schema's version follows its ID in each header. It rises with any change to the schema. */
    private static String withoutVersions(String hex) {
        return hex.replaceAll("d41c..00", "d41c");
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/raft-messages-0.9.0.csv")
    void shouldReadAndWriteTheFramesOfTheLastRelease(String meaning, String recorded) {
        String current = write(read(recorded));

        assertEquals("5->6 " + meaning, read(recorded).toString());
        assertEquals(withoutVersions(recorded), withoutVersions(current));
        for (int length = 0; length < current.length(); length += 2) {
            String cut = current.substring(0, length);
            assertThrows(MalformedMessageException.class, () -> read(cut));
        }
        String emptyBlock = "0000" + current.substring(4, 16);
        assertThrows(MalformedMessageException.class, () -> read(emptyBlock));
    }

    @Test
    void shouldReadWhetherACommitNoticeMayWait() {
        Message reply = new Message().reset(MessageType.APPEND_REPLY, 5, 6, 9).log(3, 0);
        String current = write(reply.commitMayWait(true));
        assertTrue(read(current).commitMayWait());

        assertFalse(read(write(reply.commitMayWait(false))).commitMayWait());
    }

    @Test
    void shouldCarryTheEntriesOfAnAppendFromTheLog() {
        Log log = new Log(4);
        for (int i = 0; i < 10; i++) {
            byte[] payload = new byte[random.nextInt(3) * 1000];
            random.nextBytes(payload);
            log.payloads.add(payload);
        }
        Message append = new Message()
                .reset(MessageType.APPEND, 5, 6, 9)
                .log(3, 4)
                .commit(2)
                .wantsReply(true)
                .entryCount(7);
        assertTrue(writer.writeAppend(new PendingAppend().set(append), log));
        Message read = read();
        assertEquals(append.toString(), read.toString());
        assertEquals(7, read.entries().count());
        for (int i = 0; i < 7; i++) {
            Entry entry = read.entries().get(i);
            byte[] payload = new byte[entry.length()];
            entry.buffer().getBytes(entry.offset(), payload);
            org.junit.jupiter.api.Assertions.assertArrayEquals(log.payloads.get(3 + i), payload);
            assertEquals(4 + i, entry.logIndex());
            assertEquals(4, entry.term());
        }
        assertTrue(writer.writeAppend(new PendingAppend().set(append), log), "held");
        assertEquals(append.toString(), read().toString());
        append.entryCount(8);
        assertFalse(writer.writeAppend(new PendingAppend().set(append), log), "beyond the log");
        append.log(3, 5).entryCount(1);
        assertFalse(writer.writeAppend(new PendingAppend().set(append), log), "another entry in its place");
    }

    @Test
    void shouldVerifyEachPayloadAndKnowTheChecksumOfALongAppend() {
        Crc32c crc = new Crc32c();
        for (int term = 1; term <= 300; term++) {
            Log log = new Log(term);
            Map<Long, Integer> expected = new HashMap<>();
            for (long i = 1, count = random.nextInt(8); i <= count; i++) {
                byte[] payload = new byte[random.nextInt(1 << (2 * random.nextInt(9)))];
                random.nextBytes(payload);
                log.payloads.add(payload);
                expected.put(i, crc.of(new UnsafeBuffer(payload), 0, payload.length));
            }
            verified.clear();
            Message append = new Message().reset(MessageType.APPEND, 5, 6, term).entryCount(expected.size());

            assertTrue(writer.writeAppend(new PendingAppend().set(append), log));

            assertEquals(expected, verified);
            assertEquals(append.toString(), read().toString());
            assertEquals(
                    writer.length() >= Crc32cAlgebra.WORTHWHILE_LENGTH, writer.buffer() instanceof ChecksummedFrame);
            if (writer.buffer() instanceof ChecksummedFrame frame) {
                assertEquals(crc.of(frame, 0, writer.length()), frame.crc());
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldRejectMalformedMessages() {
        Log log = new Log(4);
        log.payloads.add(new byte[30]);
        log.payloads.add(new byte[300]);
        Message append =
                new Message().reset(MessageType.APPEND, 5, 6, 9).log(0, 0).entryCount(2);
        writer.writeAppend(new PendingAppend().set(append), log);
        int whole = writer.length();
        int refused = 0;
        for (int i = 0; i < 100_000; i++) {
            UnsafeBuffer frame = new UnsafeBuffer(new byte[whole]);
            frame.putBytes(0, writer.buffer(), 0, whole);
            for (int j = random.nextInt(3); j >= 0; j--) {
                frame.putByte(random.nextInt(random.nextBoolean() ? 80 : whole), (byte) random.nextInt());
            }
            int length = random.nextBoolean() ? whole : random.nextInt(whole);
            try {
                Message read = reader.read(5, 6, frame, 0, length);
                assertTrue(read.entryCount() <= 2);
            } catch (MalformedMessageException e) {
                refused++;
            }
        }
        assertTrue(refused > 50_000, "refused " + refused);
    }
}
