package io.stele.server.config;

import io.stele.settings.ConfigException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Supplies the flags that are not on the command line: from the environment ({@code STELE_NAME} for {@code --name}),
 * else from {@code --config-file}. As in etcd, {@code ETCD_NAME} counts only when there is no file.
 */
public final class FlagDefaults implements IDefaultValueProvider {
    private static final String ENVIRONMENT_PREFIX = "STELE_";

    private final Map<String, String> environment;
    private final List<String> args;
    /** Null without a file. */
    private final ConfigFile file;

    /** Throws {@link ConfigException} if the file cannot be used. */
    public FlagDefaults(Map<String, String> environment, String[] args) {
        this.environment = environment;
        this.args = List.of(args);
        String path = onCommandLine("config-file");
        path = path != null ? path : fromEnvironment("config-file");
        path = path != null ? path : EtcdFlags.fromEnvironment(environment, "config-file");
        file = path == null || path.isEmpty() ? null : ConfigFile.read(path);
    }

    FlagDefaults(ConfigFile file) {
        environment = Map.of();
        args = List.of();
        this.file = file;
    }

    @Override
    public String defaultValue(ArgSpec argument) {
        // Container images often set STELE_VERSION or ETCD_VERSION, which must not act as --version.
        if (!(argument instanceof OptionSpec option) || option.versionHelp() || option.usageHelp()) {
            return null;
        }
        String flag = option.longestName().substring(2);
        String own = fromEnvironment(flag);
        if (own != null) {
            return own;
        }
        return file == null ? EtcdFlags.fromEnvironment(environment, flag) : file.value(flag);
    }

    /** The keys of the configuration file that are ignored, one line for each. */
    public List<String> warnings() {
        return file == null ? List.of() : file.warnings();
    }

    /** Adds the file and line to an error message, if a flag that it names got its value there. */
    public String locate(String message) {
        Matcher flags = Pattern.compile("--([a-z0-9-]+)").matcher(message);
        while (file != null && flags.find()) {
            String flag = flags.group(1);
            if (file.value(flag) != null && fromEnvironment(flag) == null && onCommandLine(flag) == null) {
                return file.place(flag) + ": " + message;
            }
        }
        return message;
    }

    static String variable(String prefix, String flag) {
        return prefix + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Null if the variable is unset or empty. */
    private String fromEnvironment(String flag) {
        String value = environment.get(variable(ENVIRONMENT_PREFIX, flag));
        return value == null || value.isEmpty() ? null : value;
    }

    /** The last occurrence counts. */
    private String onCommandLine(String flag) {
        String name = "--" + flag;
        for (int i = args.size() - 1; i >= 0; i--) {
            if (args.get(i).startsWith(name + "=")) {
                return args.get(i).substring(name.length() + 1);
            }
            if (args.get(i).equals(name) && i + 1 < args.size()) {
                return args.get(i + 1);
            }
        }
        return null;
    }
}
