package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.node.recovery.RollbackDetectedException;
import io.stele.server.WalDamageException;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Exit codes tell a supervisor whether to restart the node. After 70 an operator has to intervene. */
class ExitCodeTest {
    @Test
    void shouldAllowARestartAfterARollbackOfTheProcess() {
        assertEquals(1, Main.exitCode(new RollbackDetectedException("restored VM")));
    }

    @Test
    void shouldAllowARestartAfterAnInternalError() {
        assertEquals(1, Main.exitCode(new NullPointerException()));
        assertEquals(1, Main.exitCode(new AssertionError("an invariant")));
        assertEquals(1, Main.exitCode(new StackOverflowError()));
        assertEquals(1, Main.exitCode(new IllegalStateException(new IOException("a socket"))));
    }

    @Test
    void shouldFindAStorageFailureAmongTheCauses() {
        StorageException sync = new StorageException(StorageException.Kind.IO, "cannot fsync");
        assertEquals(70, Main.exitCode(new IllegalStateException(new RuntimeException(sync))));
        assertEquals(70, Main.exitCode(new InternalError("a fault occurred in an unsafe memory access operation")));
    }

    @Test
    void shouldAllowARestartThatRepairsTheWal() {
        StorageException damage = new StorageException(StorageException.Kind.CORRUPT, "entry 7");
        assertEquals(1, Main.exitCode(new WalDamageException(damage)));
        assertEquals(70, Main.exitCode(damage));
    }

    @Test
    void shouldAllowARestartAfterAFullDiskUnlessASyncHasFailed() {
        StorageException full = new StorageException(StorageException.Kind.NO_SPACE, "cannot extend");
        assertEquals(71, Main.exitCode(full));
        assertEquals(71, Main.exitCode(new IllegalStateException(full)));
        assertEquals(70, Main.exitCode(new StorageException(StorageException.Kind.IO, "cannot fsync")));
    }

    @Test
    void shouldAcceptAMemberNamedLikeACommand() {
        assertEquals(0, Main.run(new String[] {"--name", "local", "--version"}));
    }

    @Test
    void shouldNotReportNewerDataOrExhaustionAsDamage() {
        assertEquals(5, Main.exitCode(new IllegalStateException(new UnsupportedVersionException("the level", 3, 2))));
        assertEquals(71, Main.exitCode(new OutOfMemoryError("unable to create native thread")));
        assertEquals(
                71,
                Main.exitCode(new StorageException(
                        StorageException.Kind.IO, "open", new IOException("Too many open files"))));
        assertEquals(
                70,
                Main.exitCode(
                        new StorageException(StorageException.Kind.IO, "sync", new IOException("Input/output error"))));
    }
}
