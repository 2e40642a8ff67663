package io.stele.spring;

import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.AutowiredAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ClassUtils;

/** Creates a second instance of a bean from its definition and given properties, as a fresh start would. */
final class ScratchBeans {
    private ScratchBeans() {}

    /** Whether the bean has something to release. If so, its scratch instances are not initialized. */
    static boolean ownsResources(Class<?> type, RootBeanDefinition definition) {
        String destroy = definition.getDestroyMethodName();
        return Stream.of(DisposableBean.class, AutoCloseable.class, Lifecycle.class)
                        .anyMatch(each -> each.isAssignableFrom(type))
                || !definition.getExternallyManagedDestroyMethods().isEmpty()
                || (AbstractBeanDefinition.INFER_METHOD.equals(destroy)
                        ? ClassUtils.hasMethod(type, "close") || ClassUtils.hasMethod(type, "shutdown")
                        : destroy != null && !destroy.isEmpty());
    }

    /** The instance is injected, bound and validated, but is not proxied, scheduled or known to the application. */
    static Object create(
            ConfigurableApplicationContext application, String name, Object live, ConfigurableEnvironment environment) {
        ConfigurableListableBeanFactory parent = application.getBeanFactory();
        RootBeanDefinition original = (RootBeanDefinition) parent.getMergedBeanDefinition(name);
        boolean isInitialized = !ownsResources(original.getResolvableType().toClass(), original)
                && (live == null || !ownsResources(live.getClass(), original));
        RootBeanDefinition definition = original.cloneBeanDefinition();
        definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
        if (!isInitialized) {
            definition.setInitMethodName(null);
        }
        try (GenericApplicationContext scratch = new GenericApplicationContext()) {
            DefaultListableBeanFactory factory = scratch.getDefaultListableBeanFactory();
            scratch.setClassLoader(application.getClassLoader());
            scratch.setEnvironment(environment);
            factory.setParentBeanFactory(parent); // a parent context would receive the events of this one
            factory.setConversionService(parent.getConversionService());
            factory.setAutowireCandidateResolver(new ContextAnnotationAutowireCandidateResolver());
            if (parent.getBeanNamesForType(PropertySourcesPlaceholderConfigurer.class, false, false).length > 0) {
                factory.addEmbeddedValueResolver(environment::resolveRequiredPlaceholders);
            }
            ConfigurationPropertiesBindingPostProcessor.register(scratch);
            scratch.refresh();
            showApplication(application, factory);
            factory.addBeanPostProcessor(new Guard(live, isInitialized));
            AutowiredAnnotationBeanPostProcessor injection = new AutowiredAnnotationBeanPostProcessor();
            injection.setBeanFactory(factory);
            factory.addBeanPostProcessor(injection);
            if (isInitialized) {
                CommonAnnotationBeanPostProcessor initialization = new CommonAnnotationBeanPostProcessor();
                initialization.setBeanFactory(factory);
                factory.addBeanPostProcessor(initialization);
            }
            factory.registerBeanDefinition(name, definition);
            return factory.getBean(live instanceof FactoryBean ? BeanFactory.FACTORY_BEAN_PREFIX + name : name);
        }
    }

    /** A bean that asks for its context gets the application's, which outlives the scratch one. */
    private static void showApplication(
            ConfigurableApplicationContext application, DefaultListableBeanFactory factory) {
        factory.destroySingleton("messageSource");
        factory.registerResolvableDependency(BeanFactory.class, application.getBeanFactory());
        Stream.of(ApplicationContext.class, ResourceLoader.class, ApplicationEventPublisher.class)
                .forEach(type -> factory.registerResolvableDependency(type, application));
        for (BeanPostProcessor real : ((AbstractBeanFactory) application.getBeanFactory()).getBeanPostProcessors()) {
            if (real.getClass().getSimpleName().equals("ApplicationContextAwareProcessor")) {
                factory.getBeanPostProcessors().replaceAll(own -> own.getClass() == real.getClass() ? real : own);
            }
        }
    }

    private record Guard(Object live, boolean isInitialized)
            implements InstantiationAwareBeanPostProcessor, MergedBeanDefinitionPostProcessor {
        @Override
        public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
            if (!isInitialized) {
                definition.registerExternallyManagedInitMethod("afterPropertiesSet");
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean postProcessAfterInstantiation(Object bean, String name) {
            if (bean == live) {
                throw new IllegalStateException(
                        "its factory always returns the same object, so values cannot be tried first");
            }
            return true;
        }
    }
}
