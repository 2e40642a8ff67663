package io.stele.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.InitDestroyAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The steps of one bean's creation, one at a time, with the application's own post-processors. The steps after
 * initialization are never repeated, since they would proxy, schedule or subscribe the bean a second time.
 */
final class BeanSteps {
    private final ConfigurableListableBeanFactory factory;
    private final String name;
    private final RootBeanDefinition definition;
    private final Class<?> type;

    /** Carries a new instance out of its creation, just before it would be bound. */
    private static final class Instantiated extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Object bean;

        Instantiated(Object bean) {
            super(null, null, false, false);
            this.bean = bean;
        }
    }

    BeanSteps(ConfigurableListableBeanFactory factory, String name, Class<?> type) {
        this.factory = factory;
        this.name = name;
        this.type = type;
        definition = (RootBeanDefinition) factory.getMergedBeanDefinition(name);
    }

    /** Whether the bean has something to release. */
    boolean ownsResources() {
        String destroy = definition.getDestroyMethodName();
        return hasDestroyCallback()
                || AutoCloseable.class.isAssignableFrom(type)
                || Lifecycle.class.isAssignableFrom(type)
                || (AbstractBeanDefinition.INFER_METHOD.equals(destroy)
                        ? ClassUtils.hasMethod(type, "close") || ClassUtils.hasMethod(type, "shutdown")
                        : destroy != null && !destroy.isEmpty());
    }

    boolean hasInitializer() {
        return hasInitCallback() || initMethods().findAny().isPresent();
    }

    /** Whether the bean has the pair of callbacks that Spring Cloud calls on a live bean. */
    boolean isRestartable() {
        return hasInitCallback() && hasDestroyCallback();
    }

    private boolean hasInitCallback() {
        return InitializingBean.class.isAssignableFrom(type)
                || !definition.getExternallyManagedInitMethods().isEmpty();
    }

    private boolean hasDestroyCallback() {
        return DisposableBean.class.isAssignableFrom(type)
                || !definition.getExternallyManagedDestroyMethods().isEmpty();
    }

    /** Runs the factory method or constructor, and injects the new instance. */
    Object instantiate() {
        DefaultListableBeanFactory child = new DefaultListableBeanFactory(factory);
        child.copyConfigurationFrom(factory);
        child.addEmbeddedValueResolver(factory::resolveEmbeddedValue);
        BeanPostProcessor stop = new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String beanName) {
                throw new Instantiated(bean);
            }
        };
        child.getBeanPostProcessors().replaceAll(each -> each instanceof BeanRecorder ? stop : each);
        child.registerBeanDefinition(name, definition.cloneBeanDefinition());
        try {
            child.getBean(name);
        } catch (BeanCreationException e) {
            if (e.getCause() instanceof Instantiated instantiated) {
                return instantiated.bean;
            }
            throw e;
        }
        throw new IllegalStateException("a post-processor supplies it");
    }

    /** Binds and validates. */
    void bind(Object bean) {
        processors(ConfigurationPropertiesBindingPostProcessor.class)
                .forEach(binder -> binder.postProcessBeforeInitialization(bean, name));
    }

    void bindAndInitialize(Object bean) {
        processors(BeanPostProcessor.class)
                .filter(each -> !(each instanceof BeanRecorder || each instanceof BeanRecorder.AfterBinding))
                .forEach(each -> each.postProcessBeforeInitialization(bean, name));
        afterPropertiesSet(bean);
        initMethods().forEach(method -> {
            ReflectionUtils.makeAccessible(method);
            ReflectionUtils.invokeMethod(method, bean);
        });
    }

    /** Destroys and initializes a bean as Spring Cloud does, but does not bind it in between. */
    void restart(Object bean) {
        factory.destroyBean(bean);
        processors(InitDestroyAnnotationBeanPostProcessor.class)
                .forEach(each -> each.postProcessBeforeInitialization(bean, name));
        afterPropertiesSet(bean);
    }

    void destroy(Object bean) {
        factory.destroyBean(name, bean);
    }

    private void afterPropertiesSet(Object bean) {
        if (bean instanceof InitializingBean initializing && !isAnnotated("afterPropertiesSet")) {
            try {
                initializing.afterPropertiesSet();
            } catch (Exception e) {
                throw new BeanCreationException(name, "afterPropertiesSet failed", e);
            }
        }
    }

    /** Those of {@code @Bean(initMethod = ...)} that no callback covers. */
    private Stream<Method> initMethods() {
        return Stream.ofNullable(definition.getInitMethodNames())
                .flatMap(Stream::of)
                .filter(method -> !isAnnotated(method)
                        && !(method.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type)))
                .map(method -> ReflectionUtils.findMethod(type, method))
                .filter(Objects::nonNull);
    }

    private boolean isAnnotated(String method) {
        return definition.getExternallyManagedInitMethods().stream()
                .anyMatch(each -> each.equals(method) || each.endsWith("." + method));
    }

    private <T extends BeanPostProcessor> Stream<T> processors(Class<T> kind) {
        return List.copyOf(((AbstractBeanFactory) factory).getBeanPostProcessors()).stream()
                .filter(kind::isInstance)
                .map(kind::cast);
    }
}
