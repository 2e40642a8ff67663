package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** If the training run failed, the launcher would repeat it before every command. */
@Timeout(60)
class TrainingTest {
    @Test
    void shouldCompleteEveryTrainingCommand() {
        assertDoesNotThrow(Training::run);
    }
}
