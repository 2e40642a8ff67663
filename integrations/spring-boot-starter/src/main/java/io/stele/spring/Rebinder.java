package io.stele.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyFactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** After a change of the properties, each singleton gets the values of a fresh start, or the log says why not. */
final class Rebinder {
    private static final Log LOG = LogFactory.getLog(Rebinder.class);

    private final ConfigurableListableBeanFactory factory;
    private final BeanInputs inputs;
    private final BeanRecorder recorder;
    private final RandomValues randoms;

    /** The singletons that are not bound, with each {@code @Value} and what it last resolved to. */
    private final Map<String, Map<String, Object>> injected = new HashMap<>();

    /** Null without Spring Cloud. */
    private volatile Supplier<Set<String>> neverRefreshable;

    /** Spring Cloud's event brings a second pass over the same change, which must not repeat the failures. */
    private boolean isFirstPass;

    Rebinder(ConfigurableApplicationContext context, BeanRecorder recorder, RandomValues randoms) {
        this.recorder = recorder;
        this.randoms = randoms;
        factory = context.getBeanFactory();
        inputs = new BeanInputs(context);
    }

    static void logRejection(String name, Throwable failure) {
        LOG.error(
                "the bean " + name + " keeps its values: "
                        + NestedExceptionUtils.getMostSpecificCause(failure).getMessage(),
                failure);
    }

    /** Spring Cloud leaves the beans and classes with these names alone, and restarts those that have resources. */
    void useCloudRules(Supplier<Set<String>> excluded) {
        neverRefreshable = excluded;
    }

    synchronized void beforeChange() {
        isFirstPass = true;
        for (String name : factory.getSingletonNames()) {
            if (factory.containsBeanDefinition(name)
                    && factory.containsSingleton(name)
                    && !recorder.hasRecorded(name)) {
                injected.computeIfAbsent(name, this::resolveValues);
            }
        }
    }

    private Map<String, Object> resolveValues(String name) {
        Map<String, Object> values = new HashMap<>();
        Object bean = factory.getSingleton(name);
        if (bean != null && !(bean instanceof ScopedProxyFactoryBean)) {
            Object target = AopProxyUtils.getSingletonTarget(bean);
            List<String> expressions = BeanInputs.expressions(
                    (RootBeanDefinition) factory.getMergedBeanDefinition(name), target == null ? bean : target);
            expressions.forEach(text -> values.put(text, inputs.resolve(text)));
        }
        return values;
    }

    synchronized void rebind() {
        for (BoundBean bean : recorder.beans()) {
            try {
                rebind(bean);
            } catch (RuntimeException | LinkageError e) {
                logRejection(bean.name, e);
            }
        }
        isFirstPass = false;
        injected.forEach((name, values) -> {
            Map<String, Object> before = new HashMap<>(values);
            values.replaceAll((text, old) -> inputs.resolve(text));
            if (!values.equals(before)) {
                LOG.warn("the bean " + name + " keeps its values: @Value is injected only once;"
                        + " use @ConfigurationProperties or @RefreshScope, or restart");
            }
        });
    }

    private void rebind(BoundBean bean) {
        BoundBean.Inputs now = bean.changedInputs(isFirstPass);
        if (now == null) {
            return;
        }
        Set<String> excluded = neverRefreshable == null ? Set.of() : neverRefreshable.get();
        if (excluded.contains(bean.name)
                || excluded.contains(bean.live.getClass().getName())) {
            bean.skip(now, "it is in spring.cloud.refresh.never-refreshable");
        } else {
            bean.update(now, randoms, neverRefreshable != null);
        }
    }
}
