package io.stele.spring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;

/**
 * The instances of the {@code @RefreshScope} beans. A refresh builds each replacement once, while the old instance
 * serves. The replacement then goes live, and the old instance is destroyed when its calls have returned; or the
 * replacement has failed, and is destroyed itself.
 */
@SuppressWarnings("ReferenceEquality")
final class ScopedInstances {
    private final ConfigurableListableBeanFactory beanFactory;
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    /** Held during a refresh. It guards the two collections below. */
    private final ReentrantLock refreshing = new ReentrantLock();

    private final Set<Slot> due = new LinkedHashSet<>();
    private final Deque<Runnable> destructions = new ArrayDeque<>();

    /** Its monitor is held while an instance is built. */
    private static final class Slot {
        final String name;

        /** Spring Cloud's proxy holds the read lock during each call. */
        final ReentrantReadWriteLock calls = new ReentrantReadWriteLock();

        volatile Instance live;
        volatile Instance building;

        Slot(String name) {
            this.name = name;
        }
    }

    private static final class Instance {
        final ObjectFactory<?> factory;

        /** What the constructor or factory method returned, which exists even if a later step fails. */
        Object constructed;

        Object exposed;
        Runnable destruction;

        Instance(ObjectFactory<?> factory) {
            this.factory = factory;
        }
    }

    ScopedInstances(ConfigurableListableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
        beanFactory.addBeanPostProcessor(new InstantiationAwareBeanPostProcessor() {
            @Override
            public boolean postProcessAfterInstantiation(Object bean, String name) {
                Instance building = building(name);
                if (building != null && building.constructed == null) {
                    building.constructed = bean;
                }
                return true;
            }
        });
    }

    Object get(String name, ObjectFactory<?> factory) {
        Slot slot = slot(name);
        if (refreshing.isHeldByCurrentThread() && due.remove(slot)) {
            replace(slot); // the replacement of another bean is calling this one, and needs its new values
        }
        Instance live = slot.live;
        if (live != null) {
            return live.exposed;
        }
        synchronized (slot) {
            if (slot.live == null) {
                slot.live = build(slot, factory);
            }
            return slot.live.exposed;
        }
    }

    void onDestruction(String name, Runnable destruction) {
        Instance building = building(name);
        if (building != null) {
            building.destruction = destruction;
        }
    }

    /** The caller destroys the instance. */
    Object remove(String name) {
        Slot slot = slot(name);
        synchronized (slot) {
            Instance removed = slot.live;
            slot.live = null;
            return removed == null ? null : removed.exposed;
        }
    }

    ReadWriteLock callLock(String name) {
        return slot(name).calls;
    }

    /** Returns whether any instance was replaced. A bean that has not been used yet has none. */
    boolean replace(Predicate<String> names) {
        refreshing.lock();
        try {
            slots.values().stream().filter(slot -> names.test(slot.name)).forEach(due::add);
            while (!due.isEmpty()) {
                Slot slot = due.iterator().next();
                due.remove(slot);
                replace(slot);
            }
            return !destructions.isEmpty();
        } finally {
            runDestructions();
        }
    }

    void destroyAll() {
        refreshing.lock();
        try {
            for (Slot slot : slots.values()) {
                synchronized (slot) {
                    Instance old = slot.live;
                    slot.live = null;
                    if (old != null) {
                        destructions.add(() -> destroy(slot, old));
                    }
                }
            }
        } finally {
            runDestructions();
        }
    }

    /** Unlocks first, because a call that a destruction waits for may itself be waiting to refresh. */
    private void runDestructions() {
        Deque<Runnable> taken = new ArrayDeque<>(destructions);
        destructions.clear();
        refreshing.unlock();
        taken.forEach(Runnable::run);
    }

    private void replace(Slot slot) {
        synchronized (slot) {
            Instance old = slot.live;
            if (old == null) {
                return;
            }
            try {
                BoundBean.requireCurrent(beanFactory.getBean(BeanRecorder.class).upstream(slot.name));
                slot.live = build(slot, old.factory);
            } catch (RuntimeException | LinkageError e) {
                Rebinder.logRejection(slot.name, e);
                return;
            }
            boolean isReused = old.constructed != null && old.constructed == slot.live.constructed;
            destructions.push(isReused ? () -> {} : () -> destroy(slot, old)); // a bean before those that it uses
        }
    }

    private Instance build(Slot slot, ObjectFactory<?> factory) {
        Instance outer = slot.building; // of a circular reference, which the factory refuses
        Instance next = new Instance(factory);
        slot.building = next;
        try {
            next.exposed = factory.getObject();
            return next;
        } finally {
            slot.building = outer;
            boolean isLive = slot.live != null && slot.live.constructed == next.constructed;
            if (next.exposed == null && next.constructed != null && !isLive) {
                beanFactory.destroyBean(slot.name, next.constructed); // Spring leaves a failed bean open
            }
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // taking the lock only waits for the calls that began earlier
    private static void destroy(Slot slot, Instance old) {
        if (old.destruction != null) {
            if (slot.calls.getReadHoldCount() == 0) { // a call that has started the refresh cannot wait for itself
                slot.calls.writeLock().lock();
                slot.calls.writeLock().unlock();
            }
            old.destruction.run();
        }
    }

    private Slot slot(String name) {
        return slots.computeIfAbsent(name, Slot::new);
    }

    private Instance building(String name) {
        Slot slot = name == null ? null : slots.get(name);
        return slot != null && Thread.holdsLock(slot) ? slot.building : null;
    }
}
