package io.stele.server.config;

import java.lang.reflect.Field;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Reads the {@link Flag} annotations. Not for applications. */
public final class ServerFlags {
    private static final Map<String, Flag> OF_CLUSTER =
            Collections.unmodifiableMap(collect(ServerOptions.class, new LinkedHashMap<>()));

    private ServerFlags() {}

    /** Null for an option without one, such as an etcd flag that has no effect. */
    public static Flag of(OptionSpec option) {
        return option.userObject() instanceof Field field ? field.getAnnotation(Flag.class) : null;
    }

    /** The flags of {@link FlagClass#CLUSTER}, by their names without dashes. */
    public static Map<String, Flag> ofCluster() {
        return OF_CLUSTER;
    }

    /** Picocli's model has the same, but takes about a millisecond for each flag. */
    private static Map<String, Flag> collect(Class<?> options, Map<String, Flag> flags) {
        for (Field field : options.getDeclaredFields()) {
            Flag flag = field.getAnnotation(Flag.class);
            if (field.isAnnotationPresent(Mixin.class)) {
                collect(field.getType(), flags);
            } else if (flag != null && flag.scope() == FlagClass.CLUSTER) {
                flags.put(field.getAnnotation(Option.class).names()[0].substring("--".length()), flag);
            }
        }
        return flags;
    }
}
