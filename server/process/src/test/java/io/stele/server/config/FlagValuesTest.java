package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class FlagValuesTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "00, 0", "0_7, 7", "010, 8", "0O10, 8", "-0X_89, -137", "0b11, 3", "090, 90", "-00_19, -19"})
    void shouldReadEachRadix(String text, int value) {
        assertEquals(value, FlagValues.parseInt(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", "--1", "_1", "1_", "1__0", "0__9", "0x", "0_x1", "0b2", "0o8", "1e3", "\u0661"})
    void shouldRefuseWhatIsNoInteger(String text) {
        Exception e = assertThrows(TypeConversionException.class, () -> FlagValues.parseInt(text));
        assertEquals("'" + text + "' is not an integer", e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"2147483648", "-2147483649", "0xffffffffffffffff"})
    void shouldRefuseAnIntegerThatDoesNotFit(String text) {
        Exception e = assertThrows(TypeConversionException.class, () -> FlagValues.parseInt(text));
        assertEquals("'" + text + "' is out of range", e.getMessage());
    }
}
