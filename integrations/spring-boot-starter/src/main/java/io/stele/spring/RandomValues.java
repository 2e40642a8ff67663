package io.stele.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;

/** Keeps a property such as {@code id=${random.uuid}} at its value when its bean is bound again. */
final class RandomValues implements ConfigurationPropertiesBindHandlerAdvisor {
    private final BeanInputs inputs;
    private final Map<Key, Drawn> drawn = new ConcurrentHashMap<>();
    private volatile Thread repeating;

    private record Key(ConfigurationPropertyName name, Class<?> type) {}

    private record Drawn(String text, Object value) {}

    RandomValues(BeanInputs inputs) {
        this.inputs = inputs;
    }

    /** Runs a binding that gets the earlier values. One thread at a time may call this. */
    void repeat(Runnable binding) {
        repeating = Thread.currentThread();
        try {
            binding.run();
        } finally {
            repeating = null;
        }
    }

    @Override
    public BindHandler apply(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                ConfigurationProperty property = context.getConfigurationProperty();
                boolean isLeaf = property != null && property.getName().equals(name);
                return super.onSuccess(
                        name, target, context, isLeaf ? value(property, target.getType(), result) : result);
            }
        };
    }

    private Object value(ConfigurationProperty property, ResolvableType type, Object fresh) {
        String text = String.valueOf(inputs.resolve(String.valueOf(property.getValue())));
        if (!text.contains(BeanInputs.RANDOM)) {
            return fresh;
        }
        boolean isRepeated = Thread.currentThread().equals(repeating);
        return drawn.merge(
                        new Key(property.getName(), type.toClass()),
                        new Drawn(text, fresh),
                        (old, next) -> isRepeated && old.text.equals(text) ? old : next)
                .value;
    }
}
