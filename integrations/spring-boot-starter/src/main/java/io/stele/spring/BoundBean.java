package io.stele.spring;

import java.util.ArrayList;
import java.util.List;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * One {@code @ConfigurationProperties} singleton. Other beans hold the object itself, so it changes in place:
 *
 * <ol>
 *   <li>The candidate is a copy of the bean as it was before its first binding, with the defaults that its factory gave
 *       it. The factory runs again only if its own arguments have changed.
 *   <li>Spring Boot binds and validates the candidate. A candidate with nothing to release is also initialized.
 *   <li>What differs from the previous candidate is set on the live bean.
 *   <li>Under Spring Cloud, a live bean that has something to release is destroyed and initialized again.
 * </ol>
 */
final class BoundBean {
    private static final Log LOG = LogFactory.getLog(BoundBean.class);

    final String name;
    final Object live;

    private final ConfigurableListableBeanFactory factory;
    private final BeanInputs reader;
    private final BeanSteps steps;
    private final String prefix;
    private final boolean isValueObject;
    private final List<String> expressions;
    private final List<BoundBean> upstream;

    /** Copies from before and after the binding that the live bean has. Null if it cannot be copied. */
    private Object unbound;

    private Object bound;
    private Inputs applied;
    private volatile Inputs rejected;

    /** @param arguments what the bean was injected with: {@code @Value}s, and the inputs of other bound beans */
    record Inputs(List<Object> properties, List<Object> arguments) {}

    BoundBean(ConfigurableApplicationContext context, ConfigurationPropertiesBean bean, List<BoundBean> upstream) {
        this.upstream = upstream;
        name = bean.getName();
        live = bean.getInstance();
        factory = context.getBeanFactory();
        reader = new BeanInputs(context);
        steps = new BeanSteps(factory, name, live.getClass());
        prefix = bean.getAnnotation().prefix();
        isValueObject = bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
        expressions = BeanInputs.expressions((RootBeanDefinition) factory.getMergedBeanDefinition(name), live);
        applied = inputs();
        unbound = isValueObject ? null : BeanCopy.of(live, factory);
    }

    void onBound() {
        if (unbound != null && steps.ownsResources()) {
            bound = BeanCopy.of(live, factory);
        }
    }

    void onInitialized() {
        if (unbound != null && !steps.ownsResources()) {
            bound = BeanCopy.of(live, factory);
        }
    }

    /** Fails if one of the beans has rejected the properties. A bean made from it would mix old and new values. */
    static void requireCurrent(List<BoundBean> beans) {
        for (BoundBean bean : beans) {
            if (bean.rejected != null) {
                throw new IllegalStateException("it is made from the bean " + bean.name + ", which keeps its values");
            }
        }
    }

    /** Returns the inputs, or null if they are the applied ones, or were rejected and need not be tried again. */
    Inputs changedInputs(boolean triesAgain) {
        Inputs now = inputs();
        if (now.equals(applied)) {
            rejected = null;
            return null;
        }
        return triesAgain || !now.equals(rejected) ? now : null;
    }

    private Inputs inputs() {
        List<Object> arguments = new ArrayList<>();
        expressions.forEach(text -> arguments.add(reader.resolve(text)));
        upstream.stream().filter(bean -> !bean.isValueObject).forEach(bean -> arguments.add(bean.inputs()));
        return new Inputs(reader.under(prefix), arguments);
    }

    /** Notes a change that the bean will never follow, so that it is reported once. */
    void skip(Inputs now, String reason) {
        LOG.warn("the bean " + name + " keeps its values: " + reason);
        applied = now;
    }

    /** If this throws, the live bean has the values that it had. */
    void update(Inputs now, RandomValues randoms, boolean restarts) {
        boolean ownsResources = steps.ownsResources();
        boolean hasNewArguments = !now.arguments.equals(applied.arguments);
        if (isValueObject) {
            skip(now, "it is bound through its constructor; give it setters, or restart");
            return;
        }
        if (ownsResources && unbound == null && steps.hasInitializer()) {
            skip(now, "it has resources and its fields are out of reach; use @RefreshScope, or restart");
            return;
        }
        rejected = now;
        requireCurrent(upstream);
        if (!ownsResources || unbound == null) {
            rebind(unbound == null || hasNewArguments, randoms, restarts);
        } else {
            if (!now.properties.equals(applied.properties)) {
                rebind(false, randoms, restarts);
            }
            if (hasNewArguments) {
                LOG.warn("the bean " + name + " keeps the values that it was created with, because it has resources"
                        + " and its factory is not run again; use @RefreshScope, or restart");
            }
        }
        applied = now;
        rejected = null;
    }

    @SuppressWarnings("ReferenceEquality")
    private void rebind(boolean runsFactory, RandomValues randoms, boolean restarts) {
        boolean ownsResources = steps.ownsResources();
        Object candidate = runsFactory ? steps.instantiate() : BeanCopy.of(unbound, factory);
        if (candidate == live) {
            throw new IllegalStateException("its factory always returns the same object");
        }
        try {
            Object nextUnbound = runsFactory ? BeanCopy.of(candidate, factory) : unbound;
            randoms.repeat(() -> {
                if (ownsResources) {
                    steps.bind(candidate);
                } else {
                    steps.bindAndInitialize(candidate);
                }
            });
            Object nextBound = BeanCopy.of(candidate, factory); // the live bean takes over parts of the candidate
            BeanUpdate update = new BeanUpdate(ownsResources);
            update.apply(bound == null ? live : bound, candidate, live);
            if (ownsResources && steps.hasInitializer()) {
                restart(update, restarts);
            }
            if (!update.finalFields().isEmpty()) {
                LOG.warn("the bean " + name + " keeps the values of its final fields " + update.finalFields());
            }
            unbound = nextUnbound;
            bound = nextBound;
        } finally {
            if (runsFactory && ownsResources) {
                steps.destroy(candidate);
            }
        }
    }

    private void restart(BeanUpdate update, boolean restarts) {
        if (!restarts || !steps.isRestartable()) {
            LOG.warn("the bean " + name + " has its new values, but is not initialized again; use @RefreshScope");
            return;
        }
        try {
            steps.restart(live);
        } catch (RuntimeException e) {
            update.undo();
            try {
                steps.restart(live);
            } catch (RuntimeException again) {
                LOG.error("the bean " + name + " cannot be initialized with its earlier values either", again);
            }
            throw e;
        }
    }
}
