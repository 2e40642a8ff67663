package io.stele.spring;

import java.beans.PropertyDescriptor;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Carries the differences between two copies of a bean, bound before and after a change, over to the live bean: all
 * of them or none. Whatever the change does not affect keeps its state.
 */
@SuppressWarnings("ReferenceEquality") // the walk is over object graphs
final class BeanUpdate {
    private final boolean ownsResources;
    private final Deque<Runnable> undo = new ArrayDeque<>();
    private final Set<Object> updated = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<String> finalFields = new ArrayList<>();
    private final IdentityHashMap<Object, Object> comparing = new IdentityHashMap<>();

    /** @param ownsResources whether objects that cannot be compared, such as pools and locks, must stay */
    BeanUpdate(boolean ownsResources) {
        this.ownsResources = ownsResources;
    }

    void apply(Object before, Object after, Object live) {
        try {
            if (isContainer(live) && !isSame(before, after)) {
                refill(live, after);
            }
            update(before, after, live);
        } catch (RuntimeException e) {
            undo();
            throw e;
        }
    }

    void undo() {
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
    }

    /** Returns the final fields that a constructor would now give another value. */
    List<String> finalFields() {
        return finalFields;
    }

    private void update(Object before, Object after, Object live) {
        if (before.getClass() != after.getClass() || !after.getClass().isInstance(live)) {
            throw new IllegalStateException(
                    "it would be of another class, " + after.getClass().getName());
        }
        if (!updated.add(live)) {
            return;
        }
        List<Field> changed = fields(after.getClass()).stream()
                .filter(field -> !isSame(read(field, before), read(field, after)))
                .toList();
        for (Field field : changed) {
            Object old = read(field, live);
            if (!Modifier.isFinal(field.getModifiers())) {
                undo.push(() -> ReflectionUtils.setField(field, live, old));
            }
        }
        for (PropertyDescriptor property : BeanUtils.getPropertyDescriptors(after.getClass())) {
            if (property.getReadMethod() != null && property.getWriteMethod() != null) {
                set(property, before, after, live);
            }
        }
        changed.forEach(field -> update(field, read(field, before), read(field, after), live));
    }

    private void set(PropertyDescriptor property, Object before, Object after, Object live) {
        Object value = get(property, after);
        if (!isSame(get(property, before), value)) {
            Method setter = property.getWriteMethod();
            ReflectionUtils.makeAccessible(setter);
            Object old = get(property, live);
            ReflectionUtils.invokeMethod(setter, live, new Object[] {value});
            undo.push(() -> ReflectionUtils.invokeMethod(setter, live, new Object[] {old}));
        }
    }

    /** Null if the getter fails, as some do while their value is missing. The field is compared in any case. */
    private static Object get(PropertyDescriptor property, Object bean) {
        ReflectionUtils.makeAccessible(property.getReadMethod());
        try {
            return ReflectionUtils.invokeMethod(property.getReadMethod(), bean);
        } catch (RuntimeException missing) {
            return null;
        }
    }

    /** Covers what no setter has: getter-only properties, injected fields, and values that the bean derives. */
    private void update(Field field, Object before, Object after, Object owner) {
        Object live = read(field, owner);
        if (isSame(after, live)) {
            return;
        }
        boolean isFinal = Modifier.isFinal(field.getModifiers());
        boolean isNested = before != null
                && after != null
                && live != null
                && live != before
                && before.getClass() == after.getClass()
                && after.getClass() == live.getClass()
                && BeanCopy.isOpen(after.getClass())
                && !isContainer(after);
        if (isNested && (isFinal || ClassUtils.hasConstructor(after.getClass()))) {
            update(before, after, live);
        } else if (!isFinal) {
            ReflectionUtils.setField(field, owner, after);
        } else if (live != null && after != null && (live instanceof Map || live instanceof Collection)) {
            refill(live, after);
        } else if (after == null || !isOpaque(after)) { // otherwise it differs by chance
            finalFields.add(field.getName());
        }
    }

    private void refill(Object live, Object content) {
        Object old = live instanceof Map<?, ?> map ? new LinkedHashMap<>(map) : new ArrayList<>((Collection<?>) live);
        fill(live, content);
        undo.push(() -> fill(live, old));
    }

    @SuppressWarnings("unchecked") // both objects are the same field of the same class
    static void fill(Object live, Object content) {
        if (content instanceof Map<?, ?> entries) {
            Map<Object, Object> map = (Map<Object, Object>) live;
            map.putAll(entries);
            map.keySet().retainAll(entries.keySet());
            if (map instanceof LinkedHashMap
                    && !new ArrayList<>(map.keySet()).equals(new ArrayList<>(entries.keySet()))) {
                map.clear();
                map.putAll(entries);
            }
        } else {
            ((Collection<Object>) live).clear();
            ((Collection<Object>) live).addAll((Collection<?>) content);
        }
    }

    private boolean isSame(Object one, Object other) {
        if (one == other || (other != null && comparing.get(one) == other)) {
            return true;
        }
        if (one == null || other == null) {
            return false;
        }
        if (one instanceof Environment || one instanceof BeanFactory || one instanceof ObjectFactory) {
            return true; // a new instance comes from a child factory
        }
        comparing.put(one, other);
        try {
            if (isContainer(one) && isContainer(other)) {
                return areSame(items(one), items(other));
            }
            if (one.getClass() != other.getClass()) {
                return false;
            }
            if (BeanCopy.isOpen(one.getClass())) {
                return fields(one.getClass()).stream().allMatch(field -> isSame(read(field, one), read(field, other)));
            }
            if (one.equals(other)) {
                return true;
            }
            return isOpaque(one)
                    ? ownsResources
                    : !hasEquals(one) && one.toString().equals(other.toString());
        } finally {
            comparing.remove(one);
        }
    }

    private boolean areSame(List<?> one, List<?> other) {
        return one.size() == other.size()
                && IntStream.range(0, one.size()).allMatch(i -> isSame(one.get(i), other.get(i)));
    }

    private static boolean isContainer(Object value) {
        return value instanceof Map
                || value instanceof Collection
                || value.getClass().isArray();
    }

    private static List<?> items(Object container) {
        if (container instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                    .toList();
        }
        return container instanceof Collection<?> items
                ? new ArrayList<>(items)
                : IntStream.range(0, Array.getLength(container))
                        .mapToObj(i -> Array.get(container, i))
                        .toList();
    }

    /** Whether neither fields, {@code equals} nor {@code toString} tell the object's value. */
    private static boolean isOpaque(Object value) {
        return !isContainer(value)
                && !BeanCopy.isOpen(value.getClass())
                && !hasEquals(value)
                && value.toString().contains(Integer.toHexString(value.hashCode()));
    }

    private static boolean hasEquals(Object value) {
        return ClassUtils.getMethod(value.getClass(), "equals", Object.class).getDeclaringClass() != Object.class;
    }

    private static List<Field> fields(Class<?> type) {
        return BeanCopy.fields(type).stream()
                .filter(field -> !field.isSynthetic())
                .toList();
    }

    private static Object read(Field field, Object owner) {
        return ReflectionUtils.getField(field, owner);
    }
}
