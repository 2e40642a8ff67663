package io.stele.client.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where it fails, each command runs it again before it begins. */
@Timeout(60)
class TrainingTest {
    @Test
    void shouldServeAllThatIsTrained() {
        assertDoesNotThrow(Training::run);
    }
}
