package io.stele.spring;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.PropertyPlaceholderHelper;
import org.springframework.util.ReflectionUtils;

/** Describes the properties that a bean reads. A bean whose description is unchanged is left alone. */
final class BeanInputs {
    /** Stands for the value of {@code ${random.*}}, which would differ at each reading. */
    static final String RANDOM = "\0random";

    private static final Log LOG = LogFactory.getLog(BeanInputs.class);
    private static final PropertyPlaceholderHelper PLACEHOLDERS =
            new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

    private final ConfigurableApplicationContext context;

    BeanInputs(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** A value that cannot be read or decrypted is a change like any other. Binding it reports the failure. */
    static Object valueOrFailure(Supplier<Object> read) {
        try {
            return read.get();
        } catch (RuntimeException e) {
            return List.of(e.toString());
        }
    }

    /** Returns the properties under a prefix, source by source, with their placeholders resolved. */
    List<Object> under(String prefix) {
        ConfigurationPropertyName root = ConfigurationPropertyName.of(prefix);
        List<Object> inputs = new ArrayList<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source instanceof IterableConfigurationPropertySource names) {
                List<String> properties = names.stream()
                        .filter(name -> root.equals(name) || root.isAncestorOf(name))
                        .map(name -> spelling(name) + "=" + valueOrFailure(() -> resolve(source, name)))
                        .toList();
                if (!properties.isEmpty()) {
                    inputs.add(properties);
                }
            }
        }
        return inputs;
    }

    /** The keys of a map keep their case. */
    private static List<String> spelling(ConfigurationPropertyName name) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.ORIGINAL))
                .toList();
    }

    private Object resolve(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return property == null ? null : resolve(String.valueOf(property.getValue()));
    }

    Object resolve(String text) {
        return valueOrFailure(() -> PLACEHOLDERS.replacePlaceholders(text, this::lookUp));
    }

    private String lookUp(String name) {
        if (name.startsWith("random.")) {
            return RANDOM + name;
        }
        List<PropertySource<?>> sources = new ArrayList<>();
        context.getEnvironment().getPropertySources().forEach(sources::add);
        context.getBeanFactory()
                .getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false)
                .values()
                .forEach(configurer -> Stream.ofNullable(configurer
                                .getAppliedPropertySources()
                                .get(PropertySourcesPlaceholderConfigurer.LOCAL_PROPERTIES_PROPERTY_SOURCE_NAME))
                        .forEach(sources::add));
        return sources.stream()
                .map(source -> source.getProperty(name))
                .filter(Objects::nonNull)
                .findFirst()
                .map(Object::toString)
                .orElse(null);
    }

    /** Returns the text of each {@code @Value} that a bean or its factory method is injected with. */
    static List<String> expressions(RootBeanDefinition definition, Object bean) {
        List<AnnotatedElement> points = new ArrayList<>();
        Consumer<Executable> add = executable -> {
            points.add(executable);
            points.addAll(List.of(executable.getParameters()));
        };
        Stream.ofNullable(definition.getResolvedFactoryMethod()).forEach(add);
        Class<?> type = ClassUtils.getUserClass(bean);
        try {
            Stream.of(type.getDeclaredConstructors()).forEach(add);
            ReflectionUtils.doWithFields(type, points::add);
            ReflectionUtils.doWithMethods(
                    type,
                    add::accept,
                    ReflectionUtils.USER_DECLARED_METHODS.and(method -> !method.isAnnotationPresent(Bean.class)));
        } catch (LinkageError | IllegalStateException e) {
            LOG.debug(type + " needs missing classes, so it has no injected values", e);
        }
        return points.stream()
                .filter(point -> point.getAnnotations().length > 0)
                .map(point -> AnnotatedElementUtils.getMergedAnnotation(point, Value.class))
                .filter(Objects::nonNull)
                .map(Value::value)
                .toList();
    }
}
