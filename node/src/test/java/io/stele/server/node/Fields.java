package io.stele.server.node;

import java.lang.reflect.Field;

/** Reads private state, for tests of work that leaves no trace outside its class. */
public final class Fields {
    private Fields() {}

    /** Follows the named fields, one after another. */
    public static Object read(Object owner, String... path) {
        Object value = owner;
        for (String name : path) {
            try {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("cannot read " + name + " of " + value.getClass(), e);
            }
        }
        return value;
    }
}
