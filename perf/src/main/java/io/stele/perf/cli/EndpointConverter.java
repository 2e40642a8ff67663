package io.stele.perf.cli;

import io.stele.perf.option.Usage;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** {@code HOST:PORT}; a scheme before it is left out. */
final class EndpointConverter implements ITypeConverter<String> {
    private static final Pattern ENDPOINT = Pattern.compile("(?:https?://)?([^/\\s,]+:\\d{1,5})/?");

    static String endpoint(String text) {
        var matcher = ENDPOINT.matcher(text);
        Usage.require(matcher.matches(), "'" + text + "' is not HOST:PORT");
        String endpoint = matcher.group(1);
        int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
        Usage.require(port > 0 && port < 65_536, "'" + text + "' has no port from 1 to 65535");
        return endpoint;
    }

    @Override
    public String convert(String text) {
        try {
            return endpoint(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
