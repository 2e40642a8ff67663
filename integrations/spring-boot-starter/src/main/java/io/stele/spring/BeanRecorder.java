package io.stele.spring;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;

/** Makes a {@link BoundBean} of each {@code @ConfigurationProperties} singleton, beginning just before it is bound. */
final class BeanRecorder implements BeanPostProcessor, PriorityOrdered {
    /** The order of Spring Boot's binding post-processor. */
    private static final int BINDING = HIGHEST_PRECEDENCE + 1;

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory factory;
    private final Map<String, BoundBean> inCreation = new ConcurrentHashMap<>();
    private final Map<String, BoundBean> created = Collections.synchronizedMap(new LinkedHashMap<>());

    /** A post-processor has only one place in the order, so this one takes the place after the binding. */
    record AfterBinding(BeanRecorder recorder) implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return BINDING + 1;
        }

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            BoundBean recorded = name == null ? null : recorder.inCreation.get(name);
            if (recorded != null) {
                recorded.onBound();
            }
            return bean;
        }
    }

    BeanRecorder(ConfigurableApplicationContext context) {
        this.context = context;
        factory = context.getBeanFactory();
    }

    @Override
    public int getOrder() {
        return BINDING - 1;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (name == null
                || !factory.containsBeanDefinition(name)
                || !factory.isCurrentlyInCreation(name) // Spring Cloud also initializes beans that are live
                || !factory.getMergedBeanDefinition(name).isSingleton()) {
            return bean;
        }
        ConfigurationPropertiesBean properties = ConfigurationPropertiesBean.get(context, bean, name);
        if (properties != null) {
            inCreation.put(name, new BoundBean(context, properties, upstream(name)));
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        BoundBean recorded = name == null ? null : inCreation.remove(name);
        if (recorded != null) {
            recorded.onInitialized();
            created.put(name, recorded);
        }
        return bean;
    }

    /** Returns the recorded beans that a bean is made from. */
    List<BoundBean> upstream(String name) {
        return Stream.of(factory.getDependenciesForBean(name))
                .filter(created::containsKey)
                .map(created::get)
                .toList();
    }

    boolean hasRecorded(String name) {
        return created.containsKey(name);
    }

    /** A bean comes after those that it is made from. */
    List<BoundBean> beans() {
        return List.copyOf(created.values());
    }
}
