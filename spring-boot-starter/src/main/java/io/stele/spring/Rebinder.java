package io.stele.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.scope.ScopedProxyFactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * After a change of the properties, gives each bean the values that a fresh start would, or leaves all its values and
 * logs why. A bean is affected if the properties under its prefix, its {@code @Value} placeholders or those of the
 * {@code @ConfigurationProperties} beans that it is made from resolve differently than when it was last bound.
 */
final class Rebinder implements SmartInitializingSingleton {
    private static final Log LOG = LogFactory.getLog(Rebinder.class);

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory factory;
    private final Map<String, List<String>> expressions = new HashMap<>();

    /** The properties that each bean's values come from, where those are not the first ones. */
    private final Map<String, ConfigSnapshot> bound = new HashMap<>();

    /** The scratch instances that stand for the beans whose update is pending or was rejected. */
    private final Map<String, Before> pending = new HashMap<>();

    /** Null in an application without an import. */
    private volatile ConfigSnapshot first;

    private volatile Predicate<String> isExcluded = name -> false;
    private volatile Consumer<String> restart = name -> {};

    private record Before(Object bean, Map<String, List<Object>> randoms) {}

    Rebinder(ConfigurableApplicationContext context) {
        this.context = context;
        factory = context.getBeanFactory();
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!ConfigSource.in(context.getEnvironment()).isEmpty()) {
            first = new ConfigSnapshot(context);
        }
    }

    boolean isActive() {
        return first != null;
    }

    /** Spring Cloud leaves some beans alone, and destroys and initializes those that own resources. */
    void configure(Predicate<String> isExcluded, Consumer<String> restart) {
        this.isExcluded = isExcluded;
        this.restart = restart;
    }

    /** Updates the singletons. A bean is registered after those that it is made from, so it sees their new values. */
    synchronized void rebind() {
        if (!isActive()) {
            return;
        }
        ConfigSnapshot now = new ConfigSnapshot(context);
        List<String> updatable = new ArrayList<>();
        for (String name : factory.getSingletonNames()) {
            attempt(name, () -> {
                if (factory.containsBeanDefinition(name)
                        && !(live(name) instanceof ScopedProxyFactoryBean)
                        && isAffected(name, now)
                        && prepare(name, now)) {
                    updatable.add(name);
                } else {
                    pending.remove(name); // a rejected change was taken back
                }
            });
        }
        updatable.forEach(name -> attempt(name, () -> update(name, now)));
        for (String name : factory.getBeanDefinitionNames()) {
            if (!factory.containsSingleton(name)
                    && factory.getBeanDefinition(name).isSingleton()) {
                bound.put(name, now); // a lazy bean
            }
        }
    }

    /** Replaces those of the scoped beans that can be created from the current properties. */
    void renew(List<String> names, Consumer<String> replace) {
        for (String name : renewable(names)) {
            try {
                replace.accept(name);
            } catch (RuntimeException e) {
                LOG.error("the bean " + name + " was discarded, and cannot be created again", e);
            }
        }
    }

    private synchronized List<String> renewable(List<String> names) {
        ConfigSnapshot now = new ConfigSnapshot(context);
        List<String> valid = new ArrayList<>();
        for (String name : names) {
            attempt(name, () -> {
                if (isAffected(name, now)) {
                    requireValidSources(name);
                    ScratchBeans.create(context, name, null, now.environment(new HashMap<>()));
                }
                bound.put(name, now);
                valid.add(name);
            });
        }
        return valid;
    }

    private static void attempt(String name, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error(
                    "the bean " + name + " keeps its values: "
                            + NestedExceptionUtils.getMostSpecificCause(e).getMessage(),
                    e);
        }
    }

    /** Returns false if the bean cannot be updated at all. */
    private boolean prepare(String name, ConfigSnapshot now) {
        ConfigurationPropertiesBean properties = properties(name);
        String obstacle = null;
        if (properties == null) {
            obstacle = "@Value is injected only once; use @ConfigurationProperties or @RefreshScope, or restart";
        } else if (properties.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            obstacle = "it is bound through its constructor; give it setters, or restart";
        } else if (isExcluded.test(name)) {
            obstacle = "it is in spring.cloud.refresh.never-refreshable";
        }
        if (obstacle != null) {
            LOG.warn("the bean " + name + " keeps its values: " + obstacle);
            bound.put(name, now);
        } else if (!pending.containsKey(name)) {
            Map<String, List<Object>> randoms = new HashMap<>();
            pending.put(
                    name,
                    new Before(
                            ScratchBeans.create(
                                    context, name, live(name), boundFrom(name).environment(randoms)),
                            randoms));
        }
        return obstacle == null;
    }

    private void update(String name, ConfigSnapshot now) {
        requireValidSources(name);
        Object live = live(name);
        Before before = pending.get(name);
        Object after = ScratchBeans.create(context, name, live, now.environment(before.randoms));
        boolean ownsResources = ScratchBeans.ownsResources(live.getClass(), definition(name));
        new BeanUpdate(ownsResources).apply(before.bean, after, live);
        pending.remove(name);
        bound.put(name, now);
        try {
            if (ownsResources) {
                restart.accept(name);
            }
        } catch (RuntimeException e) {
            LOG.error("the bean " + name + " has its new values, but cannot be initialized again", e);
        }
    }

    private void requireValidSources(String name) {
        for (String source : factory.getDependenciesForBean(name)) {
            if (pending.containsKey(source)) {
                throw new IllegalStateException("it is made from the bean " + source + ", which keeps its values");
            }
        }
    }

    private ConfigSnapshot boundFrom(String name) {
        return bound.getOrDefault(name, first);
    }

    private boolean isAffected(String name, ConfigSnapshot now) {
        return !inputs(name, boundFrom(name), new HashSet<>()).equals(inputs(name, now, new HashSet<>()));
    }

    private List<String> inputs(String name, ConfigSnapshot snapshot, Set<String> visited) {
        List<String> inputs = new ArrayList<>();
        expressions.computeIfAbsent(name, this::findExpressions).forEach(text -> inputs.add(snapshot.resolve(text)));
        ConfigurationProperties annotation = annotation(name);
        if (annotation != null) {
            snapshot.addProperties(annotation.prefix(), inputs);
        }
        if (annotation != null || !definition(name).isSingleton()) {
            for (String source : factory.getDependenciesForBean(name)) {
                if (factory.containsBeanDefinition(source) && annotation(source) != null && visited.add(source)) {
                    inputs.addAll(inputs(source, snapshot, visited));
                }
            }
        }
        return inputs;
    }

    private List<String> findExpressions(String name) {
        List<AnnotatedElement> points = new ArrayList<>();
        Consumer<Executable> add = executable -> {
            points.add(executable);
            points.addAll(List.of(executable.getParameters()));
        };
        Stream.ofNullable(definition(name).getResolvedFactoryMethod()).forEach(add);
        Object live = live(name);
        Class<?> type = ClassUtils.getUserClass(
                live == null ? definition(name).getResolvableType().toClass() : live.getClass());
        try {
            Stream.of(type.getDeclaredConstructors()).forEach(add);
            ReflectionUtils.doWithFields(type, points::add);
            ReflectionUtils.doWithMethods(
                    type,
                    add::accept,
                    ReflectionUtils.USER_DECLARED_METHODS.and(method -> !method.isAnnotationPresent(Bean.class)));
        } catch (LinkageError | IllegalStateException e) {
            LOG.debug("the class of the bean " + name + " needs missing classes, so it has no injected values", e);
        }
        return points.stream()
                .map(point -> AnnotatedElementUtils.getMergedAnnotation(point, Value.class))
                .filter(Objects::nonNull)
                .map(Value::value)
                .toList();
    }

    private ConfigurationProperties annotation(String name) {
        return factory.findAnnotationOnBean(name, ConfigurationProperties.class, false);
    }

    private ConfigurationPropertiesBean properties(String name) {
        return annotation(name) == null ? null : ConfigurationPropertiesBean.get(context, live(name), name);
    }

    private RootBeanDefinition definition(String name) {
        return (RootBeanDefinition) factory.getMergedBeanDefinition(name);
    }

    private Object live(String name) {
        return BeanUpdate.target(factory.getSingleton(name));
    }
}
