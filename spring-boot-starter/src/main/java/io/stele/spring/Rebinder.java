package io.stele.spring;

import java.beans.PropertyDescriptor;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Updates the {@code @ConfigurationProperties} classes that have a default constructor. It binds and validates a new
 * instance and copies the changed properties, so a bad value changes nothing and a deleted key restores the default.
 */
final class Rebinder {
    private static final Log LOG = LogFactory.getLog(Rebinder.class);

    private final ConfigurableApplicationContext context;

    /** The names of changes that a bean has rejected stay pending, so they are applied once the bad value is fixed. */
    private final Set<ConfigurationPropertyName> pending = new HashSet<>();

    Rebinder(ConfigurableApplicationContext context) {
        this.context = context;
    }

    void rebind(Set<String> names) {
        names.forEach(name -> pending.add(ConfigurationPropertyName.adapt(name, '.')));
        boolean isComplete = true;
        for (String beanName : context.getBeanNamesForAnnotation(ConfigurationProperties.class)) {
            Object bean = context.getBeanFactory().getSingleton(beanName);
            try {
                if (bean != null) {
                    rebind(beanName, bean);
                }
            } catch (RuntimeException e) {
                isComplete = false;
                LOG.error("the bean " + beanName + " keeps its values: its configuration in Stele is invalid", e);
            }
        }
        if (isComplete) {
            pending.clear();
        }
    }

    private void rebind(String beanName, Object bean) {
        Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(bean));
        ConfigurationProperties annotation =
                AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
        if (annotation == null
                || Arrays.stream(type.getDeclaredConstructors()).noneMatch(each -> each.getParameterCount() == 0)) {
            return;
        }
        ConfigurationPropertyName prefix = ConfigurationPropertyName.of(annotation.prefix());
        if (isAffected(prefix)) {
            Object fresh = BeanUtils.instantiateClass(type);
            context.getBean(
                            ConfigurationPropertiesBindingPostProcessor.BEAN_NAME,
                            ConfigurationPropertiesBindingPostProcessor.class)
                    .postProcessBeforeInitialization(fresh, beanName);
            copy(fresh, bean, prefix);
        }
    }

    private boolean isAffected(ConfigurationPropertyName name) {
        return pending.stream().anyMatch(changed -> name.equals(changed) || name.isAncestorOf(changed));
    }

    private void copy(Object fresh, Object bean, ConfigurationPropertyName prefix) {
        BeanWrapper from = PropertyAccessorFactory.forBeanPropertyAccess(fresh);
        BeanWrapper to = PropertyAccessorFactory.forBeanPropertyAccess(bean);
        for (PropertyDescriptor property : from.getPropertyDescriptors()) {
            String field = property.getName();
            ConfigurationPropertyName name =
                    prefix.append(ConfigurationPropertyName.adapt(DataObjectPropertyName.toDashedForm(field), '.'));
            if (property.getReadMethod() == null || field.equals("class") || !isAffected(name)) {
                continue;
            }
            Object value = from.getPropertyValue(field);
            if (property.getWriteMethod() != null) {
                to.setPropertyValue(field, value);
            } else if (value != null) {
                copyContent(value, to.getPropertyValue(field), name);
            }
        }
    }

    @SuppressWarnings("unchecked") // both objects are the same property of the same class
    private void copyContent(Object fresh, Object current, ConfigurationPropertyName name) {
        if (fresh instanceof Map<?, ?> entries) {
            ((Map<Object, Object>) current).putAll(entries);
            ((Map<Object, Object>) current).keySet().retainAll(entries.keySet());
        } else if (fresh instanceof Collection<?> items) {
            List<?> copied = List.copyOf(items);
            ((Collection<Object>) current).clear();
            ((Collection<Object>) current).addAll(copied);
        } else {
            copy(fresh, current, name);
        }
    }
}
