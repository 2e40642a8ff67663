package io.stele.admin.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.node.platform.FileIdentity;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A name in the service's directory becomes a link while root is at work. */
@EnabledIf(value = "io.stele.admin.files.OtherUsers#areAvailable", disabledReason = OtherUsers.REQUIREMENT)
class FileAccessTest {
    private static final Owner SERVICE = new Owner(54_321, 54_321);

    @TempDir
    Path base;

    private Path directory;
    private Path file;
    private Path secret;

    @BeforeEach
    void setUp() throws IOException {
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString(Owner.PUBLIC_DIRECTORY));
        directory = base.resolve("service/directory");
        file = directory.resolve("file");
        secret = base.resolve("vault/file");
        SERVICE.createDirectories(directory, Owner.PRIVATE_DIRECTORY);
        SERVICE.write(file, "own", Owner.PRIVATE);
        Owner.CALLER.createDirectories(secret.getParent(), Owner.PUBLIC_DIRECTORY);
        Owner.CALLER.write(secret, "secret", Owner.PRIVATE);
    }

    @Test
    void shouldHaveOnlyTheServicesRightsAfterAnExchange() throws IOException {
        FileIdentity before = FileIdentity.ofThread();
        try (FileAccess access = FileAccess.to(file)) {
            exchangeDirectory();
            assertThrows(AccessDeniedException.class, () -> access.call(path -> Files.writeString(path, "new")));
        }
        assertEquals(before, FileIdentity.ofThread());
    }

    @Test
    void shouldStayWithAFileOfRootAfterAnExchange() throws IOException {
        Owner.CALLER.write(file, "input", Owner.PRIVATE);
        try (FileAccess access = FileAccess.to(file)) {
            exchangeDirectory();
            assertEquals("input", SERVICE.call(() -> access.call(path -> Files.readString(path))));
        }
    }

    @Test
    void shouldFollowALinkToTheServicesOwnFile() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        assertEquals("own", FileAccess.use(link, path -> Files.readString(path)));
    }

    @Test
    void shouldHaveOnlyTheServicesRightsBelowAClosedDirectory() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), secret);
        Files.createLink(directory.resolve("hard"), secret);
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString(Owner.PRIVATE_DIRECTORY));
        SERVICE.write(file, "new", Owner.PRIVATE);
        assertEquals("new", FileAccess.use(file, path -> Files.readString(path)));
        for (String name : List.of("link", "hard")) {
            assertThrows(
                    AccessDeniedException.class,
                    () -> FileAccess.use(directory.resolve(name), path -> Files.readString(path)));
            assertThrows(
                    AccessDeniedException.class,
                    () -> FileAccess.use(directory, path -> Files.readString(path.resolve(name))));
        }
    }

    @Test
    void shouldTakeASharedDirectoryForThatOfItsMember() throws IOException {
        Path shared = Files.createDirectory(base.resolve("shared"));
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
        SERVICE.run(() -> Files.createSymbolicLink(shared.resolve("lock"), secret));
        assertThrows(
                AccessDeniedException.class,
                () -> FileAccess.use(shared, path -> Files.writeString(path.resolve("lock"), "1")));
    }

    @Test
    void shouldHandNoHardLinkOver() throws IOException {
        Files.createLink(directory.resolve("link"), secret);
        assertFalse(SERVICE.takeAll(directory));
        assertTrue(Owner.isRoots(secret));
    }

    @Test
    void shouldLeaveRootsFileAloneWhileNamesAreExchanged() throws Exception {
        List<Owner.Action> actions = List.of(
                () -> SERVICE.write(file, "new", Owner.PUBLIC),
                () -> Owner.CALLER.write(file, "new", Owner.PUBLIC),
                () -> SERVICE.takeAll(directory),
                () -> SERVICE.take(file),
                () -> Owner.delete(file),
                () -> FileLocks.open(directory.resolve("lock")).close(),
                () -> FileAccess.use(file, path -> Files.writeString(path, "new")));
        String attributes = "unix:ino,uid,gid,mode,size";
        Object before = Files.readAttributes(secret, attributes);
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Void> exchanges = new FutureTask<>(() -> {
            while (!isOver.get()) {
                Path moved = exchangeDirectory();
                Files.delete(directory);
                Files.move(moved, directory, ATOMIC_MOVE);
                Files.move(Files.createLink(directory.resolveSibling("link"), secret), file, ATOMIC_MOVE);
                Files.deleteIfExists(file);
            }
            return null;
        });
        new Thread(exchanges, "exchanges").start();
        SplittableRandom random = new SplittableRandom(1);
        try {
            for (int done = 0; done < Tier.count(100, 2_000) && !exchanges.isDone(); ) {
                try {
                    actions.get(random.nextInt(actions.size())).run();
                    done++;
                } catch (IOException e) {
                    assertNotEquals(SERVICE.uid(), FileIdentity.ofThread().uid(), e.toString());
                }
                assertEquals(before, Files.readAttributes(secret, attributes));
            }
        } finally {
            isOver.set(true);
            exchanges.get();
        }
        assertEquals(List.of(secret), Owner.entries(secret.getParent()));
    }

    private Path exchangeDirectory() throws IOException {
        Path moved = Files.move(directory, directory.resolveSibling("moved"), ATOMIC_MOVE);
        Files.createSymbolicLink(directory, secret.getParent());
        return moved;
    }
}
