package io.stele.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The value of an instance's key: a URL whose query holds the metadata, as in {@code http://10.0.0.5:8080?zone=a}. An
 * operator or a program without Spring can write one, and may leave out the scheme, the port and the query.
 */
final class InstanceUrl {
    private static final int PORT_MAX = 65_535;
    private static final Pattern URL = Pattern.compile("(?:(?<scheme>https?)://)?(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])"
            + "(?::(?<port>\\d{1,5}))?/?(?:\\?(?<query>.*))?");

    private InstanceUrl() {}

    /** @throws IllegalArgumentException if other applications could not read the result */
    static String format(ServiceInstance instance) {
        String host = String.valueOf(instance.getHost());
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        if (instance.getMetadata() != null) {
            instance.getMetadata()
                    .forEach((name, value) -> query.add(URLEncoder.encode(name, UTF_8) + "="
                            + URLEncoder.encode(value == null ? "" : value, UTF_8)));
        }
        String url = (instance.isSecure() ? "https://" : "http://")
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
                + ":" + instance.getPort() + query;
        try {
            parse(instance.getServiceId(), instance.getInstanceId(), url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot register " + url + ": " + e.getMessage(), e);
        }
        return url;
    }

    /** @throws IllegalArgumentException if the value is not such a URL */
    static ServiceInstance parse(String service, String instance, String value) {
        Matcher url = URL.matcher(value.strip());
        if (!url.matches()) {
            throw new IllegalArgumentException("it is not of the form http://HOST:PORT");
        }
        boolean isSecure = "https".equals(url.group("scheme"));
        int port = url.group("port") != null ? Integer.parseInt(url.group("port")) : isSecure ? 443 : 80;
        if (port == 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("its port is not between 1 and " + PORT_MAX);
        }
        Map<String, String> metadata = new LinkedHashMap<>();
        for (String entry :
                url.group("query") == null ? new String[0] : url.group("query").split("&", -1)) {
            String[] parts = entry.split("=", 2);
            if (!entry.isEmpty()) {
                metadata.put(
                        URLDecoder.decode(parts[0], UTF_8),
                        parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
        }
        return new DefaultServiceInstance(instance, service, url.group("host"), port, isSecure, metadata);
    }
}
