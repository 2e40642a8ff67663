package io.stele.backup.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.s3.FakeS3.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class S3StoreTest {
    private static final int PART = 1000;
    private static final String PREFIX = "a b+c/";
    private static final String PARTIAL = "s/1-snap-1.partial";
    private static final String FILE = "s/file.snap";

    @AutoClose
    private FakeS3 s3;

    private S3Location location;
    private BackupStore store;

    @BeforeEach
    void start() throws IOException {
        s3 = new FakeS3();
        location = S3Location.parse("s3://bucket/" + PREFIX, s3.endpoint());
        store = open();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, PART, PART + 1, 3 * PART, 5 * PART, 10 * PART + 1})
    void shouldReadWhatWasWrittenAndLeaveNothingElse(int length) throws IOException {
        byte[] bytes = bytes(length);
        begin(bytes).publish(FILE);
        assertOnlyFile(bytes);
        for (int position : new int[] {0, length / 2, length, length + 1}) {
            assertArrayEquals(Arrays.copyOfRange(bytes, Math.min(position, length), length), read(FILE, position));
        }
        assertArrayEquals(Arrays.copyOfRange(bytes, Math.max(0, length - 7), length), store.readTail(FILE, 7));
        assertEquals(length > PART ? (length + PART - 1) / PART : 0, s3.count("UploadPart"));
        assertEquals(length > 5 * PART ? 3 : 0, s3.count("CopyPart"));
    }

    /** R2 refuses an upload whose parts, except for the last, differ in length. */
    @ParameterizedTest
    @CsvSource({"0, 1000", "7500000, 1500"})
    void shouldSendPartsOfOneLength(long expectedLength, int partLength) throws IOException {
        BackupStore.Output output =
                new S3Store(location, Map.of(), new Upload.Sizes(PART, 1L << 30), true).create(PARTIAL);
        output.expect(expectedLength);
        output.write(ByteBuffer.wrap(bytes(expectedLength == 0 ? 1003 * PART : 10 * PART)));
        while (!output.isReady()) {
            Thread.onSpinWait();
        }
        assertEquals(
                Set.of(partLength),
                s3.uploads.firstEntry().getValue().parts().values().stream()
                        .map(part -> part.length)
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldNotWaitForAPartAndRepeatOneThatFails() throws IOException {
        s3.inject("UploadPart", Fault.HANG, Fault.SLOW_DOWN, Fault.SLOW_DOWN, Fault.SLOW_DOWN, Fault.SLOW_DOWN);
        BackupStore.Output output = begin(bytes(PART + 1));
        assertFalse(output.isReady());
        s3.release();
        output.publish(FILE);
        assertOnlyFile(bytes(PART + 1));
    }

    @Test
    void shouldListAllPages() throws IOException {
        s3.pageLength = 3;
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            names.add("n+ " + i);
            s3.objects.put(PREFIX + "s/n+ " + i + (i % 2 == 0 ? "/below" : ""), new byte[1]);
        }
        s3.objects.put(PREFIX + "s/", new byte[0]);
        s3.objects.put(PREFIX + "s2/other", new byte[1]);
        assertEquals(names, store.list("s"));
        assertEquals(List.of("s", "s2"), store.list(""));
    }

    @Test
    void shouldTellAMissingFileFromAMissingBucketAndFromARefusal() throws IOException {
        assertEquals(List.of(), store.list(""));
        assertThrows(NoSuchFileException.class, () -> store.list("s"));
        assertThrows(NoSuchFileException.class, () -> store.read(FILE, 0));
        s3.inject("Get", Fault.DENIED);
        assertEquals(
                "s3://bucket/a b+c/s/file.snap: AccessDenied (HTTP 403): a message",
                assertThrows(Refusal.class, () -> store.read(FILE, 0)).getMessage());
        BackupStore other = S3Store.forWriting(S3Location.parse("s3://other", s3.endpoint()));
        assertTrue(
                assertThrows(Refusal.class, () -> other.list("s")).getMessage().contains("NoSuchBucket"));
    }

    @ParameterizedTest
    @CsvSource({
        "Put, SLOW_DOWN, 10, 1",
        "Put, CONFLICT, 10, 1",
        "Put, LOST_RESPONSE, 10, 1",
        "Put, NOT_IMPLEMENTED, 10, 1",
        "UploadPart, LOST_RESPONSE, 2500, 2",
        "Complete, LOST_RESPONSE, 2500, 2",
        "Complete, LATE_ERROR, 2500, 2",
        "Copy, LOST_RESPONSE, 2500, 2",
        "Copy, LATE_ERROR, 2500, 2",
        "Copy, NOT_IMPLEMENTED, 2500, 2",
        "CopyPart, LATE_ERROR, 6000, 2"
    })
    void shouldStoreOneVersionDespiteAFault(String operation, Fault fault, int length, int versionCount)
            throws IOException {
        s3.inject(operation, fault);
        begin(bytes(length)).publish(FILE);
        assertOnlyFile(bytes(length));
        assertTrue(s3.count(operation) >= 2);
        assertEquals(versionCount, s3.versionCount.get());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2500, 6000})
    void shouldReplaceAFileThatIsWrittenAgain(int length) throws IOException {
        s3.objects.put(PREFIX + FILE, new byte[3]);
        begin(bytes(length)).publish(FILE);
        assertOnlyFile(bytes(length));
    }

    @ParameterizedTest
    @CsvSource({"UploadPart, 2500", "Complete, 2500", "Copy, 2500", "CopyPart, 6000"})
    void shouldLeaveNothingOfAFailedUpload(String operation, int length) throws IOException {
        BackupStore.Output output = begin(bytes(length));
        s3.inject(operation, Fault.DENIED, Fault.DENIED, Fault.DENIED, Fault.DENIED);
        assertThrows(IOException.class, () -> output.publish(FILE));
        output.discard();
        assertEquals(Map.of(), s3.objects);
        assertEquals(Map.of(), s3.uploads);
    }

    @Test
    void shouldShowTheUploadsOfACrashedMemberAsPartialFiles() throws IOException {
        begin(bytes(2500));
        begin(bytes(2500));
        String snapshot = new BackupFile("s", true, 1, 1, 1, 1, 1, 1, 1).path();
        s3.uploads.put("copy", new FakeS3.Incomplete(PREFIX + snapshot, "", Map.of()));
        s3.uploads.put("foreign", new FakeS3.Incomplete(PREFIX + "s/video.mp4", "", Map.of()));
        BackupStore restarted = open();
        assertEquals(List.of("1-snap-1.partial"), restarted.list("s"));
        restarted.delete(PARTIAL);
        assertEquals(Set.of("foreign"), s3.uploads.keySet());
        assertThrows(NoSuchFileException.class, () -> restarted.list("s"));
    }

    @Test
    void shouldFindAnUploadThatCouldNotBeAborted() throws IOException {
        s3.objects.put(PREFIX + FILE, new byte[1]);
        s3.inject("ListUploads", Fault.DENIED);
        assertEquals(List.of("file.snap"), store.list("s"));
        s3.inject("Abort", Fault.DENIED);
        assertThrows(IOException.class, begin(bytes(2500))::discard);
        assertEquals(List.of("1-snap-1.partial", "file.snap"), store.list("s"));
    }

    @Test
    void shouldNotWaitForACopy() throws IOException {
        s3.inject("Copy", Fault.HANG);
        BackupStore.Output output = begin(bytes(2500));
        while (s3.count("Copy") == 0) {
            assertFalse(output.tryPublish(FILE));
        }
        assertFalse(output.tryPublish(FILE));
        s3.release();
        while (!output.tryPublish(FILE)) {
            Thread.onSpinWait();
        }
        assertOnlyFile(bytes(2500));
    }

    @Test
    void shouldResumeADownloadOnlyFromTheSameVersion() throws IOException {
        s3.objects.put(PREFIX + FILE, bytes(100_000));
        s3.inject("Get", Fault.CUT_BODY, Fault.CUT_BODY);
        assertArrayEquals(bytes(100_000), read(FILE, 0));
        assertEquals(3, s3.count("Get"));
        s3.inject("Get", Fault.CUT_BODY);
        try (InputStream in = store.read(FILE, 0)) {
            s3.objects.put(PREFIX + FILE, new byte[100_000]);
            assertThrows(IOException.class, in::readAllBytes);
        }
    }

    @Test
    void shouldDeleteInBatchesAndReportEachFailure() throws IOException {
        List<String> files = new ArrayList<>();
        for (int i = 0; i < 1001; i++) {
            files.add("s/log-1/" + i + ".log");
            s3.objects.put(PREFIX + files.get(i), new byte[0]);
        }
        store.delete("s/log-1");
        store.delete("s.encrypted");
        store.deleteAll(files);
        assertEquals(List.of("DeleteAll", "DeleteAll"), List.copyOf(s3.requests));
        assertEquals(Map.of(), s3.objects);
        assertThrows(IOException.class, () -> store.deleteAll(List.of("s/locked.log")));
        s3.inject("DeleteAll", Fault.NOT_IMPLEMENTED);
        store.deleteAll(files.subList(0, 2));
        assertEquals(2, s3.count("Delete"));
    }

    @Test
    void shouldReadEachSegmentWithOneRequestAndAhead() throws IOException {
        List<String> files = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            files.add(new BackupFile("s/log-0", false, i, i + 1, 1, 1, 1, 1, 100 + i).path());
            s3.objects.put(PREFIX + files.get(i), bytes(100 + i));
        }
        store = S3Store.forReading(location);
        store.list("s/log-0");
        read(files.get(0), 0);
        while (s3.count("Get") < 17) {
            Thread.onSpinWait();
        }
        for (int i = 0; i < files.size(); i++) {
            assertArrayEquals(bytes(100 + i), store.readTail(files.get(i), 4096));
            assertArrayEquals(Arrays.copyOfRange(bytes(100 + i), 68, 100 + i), read(files.get(i), 68));
        }
        assertEquals(files.size(), s3.count("Get"));
    }

    @ParameterizedTest
    @CsvSource({
        "s3://,",
        "s3:/bucket,",
        "gs://bucket,",
        "s3://id:secret@bucket,",
        "s3://bucket//a,",
        "s3://bucket/a/../b,",
        "s3://bucket/a?secret,",
        "s3://bucket, 127.0.0.1:9000",
        "s3://bucket, http://id:secret@127.0.0.1"
    })
    void shouldRefuseABadLocationWithoutQuotingIt(String url, String endpoint) {
        String message = assertThrows(IllegalArgumentException.class, () -> S3Location.parse(url, endpoint))
                .getMessage();
        assertTrue(message.contains("--backup-") && !message.contains("secret"), message);
    }

    private BackupStore open() {
        return new S3Store(location, Map.of(), new Upload.Sizes(PART, 5 * PART), true);
    }

    private BackupStore.Output begin(byte[] bytes) throws IOException {
        BackupStore.Output output = store.create(PARTIAL);
        for (int from = 0; from < bytes.length; from += 700) {
            output.write(ByteBuffer.wrap(bytes, from, Math.min(700, bytes.length - from)));
        }
        return output;
    }

    private byte[] read(String file, long position) throws IOException {
        try (InputStream in = store.read(file, position)) {
            return in.readAllBytes();
        }
    }

    private void assertOnlyFile(byte[] bytes) {
        assertEquals(Set.of(PREFIX + FILE), s3.objects.keySet());
        assertArrayEquals(bytes, s3.objects.get(PREFIX + FILE));
        assertEquals(Map.of(), s3.uploads);
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
