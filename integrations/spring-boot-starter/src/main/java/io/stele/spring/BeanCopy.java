package io.stele.spring;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.SpringProxy;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Copies a bean's fields into an object that no constructor or factory has made, so that values can be bound and
 * validated beside the live bean without opening anything. What binding can change is copied too: collections, and
 * the objects that getters return or that the bean's own package defines. Other beans, and all else, are shared.
 */
@SuppressWarnings("ReferenceEquality") // the walk is over an object graph
final class BeanCopy {
    private static final Log LOG = LogFactory.getLog(BeanCopy.class);
    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();
    private static final int DEPTH_MAX = 32;
    private static final int OBJECTS_MAX = 100_000;

    /** A shared object maps to itself. */
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

    private int depth;

    private BeanCopy() {}

    /** Returns null if the bean's fields are out of reach, as those of the JDK's classes are. */
    static Object of(Object bean, ConfigurableListableBeanFactory factory) {
        BeanCopy walk = new BeanCopy();
        for (String name : factory.getSingletonNames()) {
            if (factory.containsSingleton(name)) { // asking for one that is being created would wrap it too early
                Object other = factory.getSingleton(name);
                walk.copies.put(other, other);
            }
        }
        walk.copies.remove(bean);
        try {
            Object copy = walk.copy(bean, true);
            return copy == bean ? null : copy;
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("cannot copy an instance of " + bean.getClass(), e);
            return null;
        }
    }

    private Object copy(Object value, boolean isRoot) {
        if (value == null || copies.containsKey(value)) {
            return copies.get(value);
        }
        if (++depth > DEPTH_MAX || copies.size() > OBJECTS_MAX) {
            throw new IllegalStateException("it refers to too many objects");
        }
        try {
            if (value.getClass().isArray()) {
                return copyArray(value);
            }
            if (value instanceof Map || value instanceof Collection) {
                return copyContainer(value);
            }
            return isCopyable(value) ? copyFields(value, isRoot) : copyAtomic(value);
        } finally {
            depth--;
        }
    }

    private static boolean isCopyable(Object value) {
        if (value instanceof BeanFactory || value instanceof Environment || value instanceof SpringProxy) {
            return false;
        }
        for (Class<?> type = value.getClass().getSuperclass(); type != null; type = type.getSuperclass()) {
            if (!isOpen(type)
                    && Stream.of(type.getDeclaredFields())
                            .anyMatch(field -> !Modifier.isStatic(field.getModifiers()))) {
                return false;
            }
        }
        return isOpen(value.getClass()) && !value.getClass().isRecord();
    }

    /** An immutable object may be a constant that is compared by identity, so it is shared. */
    private Object copyFields(Object original, boolean isRoot) {
        Object copy = OBJENESIS.newInstance(original.getClass(), false);
        copies.put(original, copy);
        boolean isMutable = isRoot;
        for (Field field : fields(original.getClass())) {
            Object value = ReflectionUtils.getField(field, original);
            Object copied = value != null && isOwned(field, value) ? copy(value, false) : copies.get(value);
            Object kept = field.getType().isInstance(copied) ? copied : value;
            ReflectionUtils.setField(field, copy, kept);
            isMutable |= kept != value || !Modifier.isFinal(field.getModifiers());
        }
        copies.put(original, isMutable ? copy : original);
        return copies.get(original);
    }

    private static boolean isOwned(Field field, Object value) {
        return !isOpen(value.getClass())
                || value instanceof Map
                || value instanceof Collection
                || value.getClass()
                        .getPackageName()
                        .equals(field.getDeclaringClass().getPackageName())
                || Stream.of(ReflectionUtils.getDeclaredMethods(field.getDeclaringClass()))
                        .anyMatch(method -> method.getName().startsWith("get")
                                && method.getParameterCount() == 0
                                && method.getReturnType().isInstance(value));
    }

    private Object copyArray(Object original) {
        int length = Array.getLength(original);
        Object copy = Array.newInstance(original.getClass().getComponentType(), length);
        System.arraycopy(original, 0, copy, 0, length);
        copies.put(original, copy);
        for (int i = 0; copy instanceof Object[] items && i < length; i++) {
            items[i] = copy(items[i], false);
        }
        return copy;
    }

    @SuppressWarnings("unchecked") // an item is replaced by a copy of the same class
    private Object copyContainer(Object original) {
        Object copy = shallowCopy(original);
        copies.put(original, copy);
        if (copy != original && copy instanceof Map<?, ?> map) {
            ((Map<Object, Object>) map).replaceAll((key, value) -> copy(value, false));
        } else if (copy != original && copy instanceof List<?> list) {
            ((List<Object>) list).replaceAll(item -> copy(item, false));
        }
        return copy;
    }

    /** What remains is unmodifiable or a view. The binder replaces such a collection and does not fill it. */
    private static Object shallowCopy(Object original) {
        Class<?> type = original.getClass();
        Method clone = ClassUtils.getMethodIfAvailable(type, "clone", new Class<?>[0]);
        if (original instanceof Cloneable && clone != null) {
            return ReflectionUtils.invokeMethod(clone, original);
        }
        Object empty = null;
        if (Modifier.isPublic(type.getModifiers()) && ClassUtils.hasConstructor(type)) {
            empty = BeanUtils.instantiateClass(type);
        } else if (original instanceof ConcurrentHashMap.KeySetView) {
            empty = ConcurrentHashMap.newKeySet();
        } else if (type.getName().startsWith("java.util.Collections$Synchronized")) {
            empty = original instanceof Map
                    ? Collections.synchronizedMap(new LinkedHashMap<>())
                    : original instanceof Set
                            ? Collections.synchronizedSet(new LinkedHashSet<>())
                            : Collections.synchronizedList(new ArrayList<>());
        }
        if (empty == null) {
            return original;
        }
        BeanUpdate.fill(empty, original);
        return empty;
    }

    private static Object copyAtomic(Object value) {
        if (value instanceof AtomicInteger number) {
            return new AtomicInteger(number.get());
        } else if (value instanceof AtomicLong number) {
            return new AtomicLong(number.get());
        } else if (value instanceof AtomicBoolean flag) {
            return new AtomicBoolean(flag.get());
        }
        return value instanceof AtomicReference<?> reference ? new AtomicReference<>(reference.get()) : value;
    }

    /** Whether the fields of the class can be read. Modular applications open their packages to Spring. */
    static boolean isOpen(Class<?> type) {
        return type.getClassLoader() != null
                && !type.getName().startsWith("java")
                && !type.isHidden()
                && !type.isArray()
                && !Enum.class.isAssignableFrom(type)
                && type.getModule().isOpen(type.getPackageName(), ReflectionUtils.class.getModule());
    }

    static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type,
                fields::add,
                field -> !Modifier.isStatic(field.getModifiers()) && isOpen(field.getDeclaringClass()));
        fields.forEach(ReflectionUtils::makeAccessible);
        return fields;
    }
}
