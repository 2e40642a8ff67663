package io.stele.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class HeapBufferTest {
    /** Calls every accessor of the interface on both implementations. */
    @Test
    void shouldBehaveLikeAgronasBuffer() throws Exception {
        int compared = 0;
        for (Method method : MutableDirectBuffer.class.getMethods()) {
            if (method.getName().matches("(get|put|parse|set).*")) {
                assertEquals(
                        effect(method, new UnsafeBuffer()),
                        effect(method, new HeapBuffer(new byte[0])),
                        method.toString());
                compared++;
            }
        }
        assertTrue(compared > 60, "compared " + compared);
    }

    private static List<String> effect(Method method, MutableDirectBuffer buffer) throws Exception {
        byte[] bytes = "1234567890".repeat(4).getBytes(UTF_8);
        buffer.wrap(bytes, 3, 30);
        Class<?>[] types = method.getParameterTypes();
        if (method.getName().startsWith("getString")) {
            buffer.putInt(
                    4, 5, List.of(types).contains(ByteOrder.class) ? ByteOrder.BIG_ENDIAN : ByteOrder.nativeOrder());
        }
        byte[] other = "abcdefghijklmnop".getBytes(UTF_8);
        ByteBuffer nio = ByteBuffer.wrap(other);
        Appendable appended = new StringWriter();
        List<Object> objects = List.of(other, nio, "hello", appended, new UnsafeBuffer(other), ByteOrder.BIG_ENDIAN);
        Map<Class<?>, Object> numbers = Map.of(
                long.class,
                77L,
                short.class,
                (short) 77,
                byte.class,
                (byte) 77,
                char.class,
                'x',
                float.class,
                1.5f,
                double.class,
                1.5);
        Object[] arguments = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            arguments[i] = objects.stream()
                    .filter(types[i]::isInstance)
                    .findFirst()
                    .orElse(numbers.getOrDefault(types[i], 4 + i / 2));
        }
        Object result = method.invoke(buffer, arguments);
        return List.of(
                String.valueOf(result),
                Arrays.toString(bytes),
                Arrays.toString(other),
                appended + "/" + nio.position());
    }

    @Test
    void shouldGrowOrCheckBoundsAndBeReadableByAgrona() {
        HeapBuffer growing = new HeapBuffer();
        growing.putLong(0, 1);
        growing.putLong(10_000, 2);
        assertEquals(1, growing.getLong(0));
        HeapBuffer view = new HeapBuffer(new byte[0]);
        view.wrap(growing, 10_000, 8);
        assertEquals(2, new UnsafeBuffer(view).getLong(0));
        assertThrows(IndexOutOfBoundsException.class, () -> view.getByte(-1));
        assertThrows(IndexOutOfBoundsException.class, () -> view.putLong(1, 0));
    }
}
