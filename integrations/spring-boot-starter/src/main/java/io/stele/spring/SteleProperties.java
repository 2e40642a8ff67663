package io.stele.spring;

import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.Credentials;
import io.stele.protocol.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.StringUtils;

/**
 * The {@code stele.*} properties.
 *
 * @param endpoints Members to connect to, as host:port or URLs.
 * @param username User to log in as.
 * @param password Password of the user.
 * @param passwordFile File with the password, read for each login so that it can rotate.
 * @param connectLazily Whether the application starts without waiting for the cluster.
 * @param connectTimeout Timeout of one connection attempt.
 * @param requestTimeout Timeout of a request, including retries.
 * @param cluster Whether to discover members and follow the leader. By default, true with several endpoints.
 * @param exactlyOnce Whether the cluster deduplicates retried writes. By default, true.
 * @param inFlightMax Limit of outstanding requests, beyond which callers wait.
 * @param failFast Whether requests beyond the limit fail instead of waiting.
 * @param ssl TLS settings.
 * @param config Settings of stele: imports.
 * @param lock Settings of the LockRegistry.
 */
@ConfigurationProperties("stele")
public record SteleProperties(
        @DefaultValue("127.0.0.1:2379") List<String> endpoints,
        String username,
        String password,
        File passwordFile,
        @DefaultValue("false") boolean connectLazily,
        @DefaultValue("5s") Duration connectTimeout,
        @DefaultValue("10s") Duration requestTimeout,
        Boolean cluster,
        Boolean exactlyOnce,
        @DefaultValue("1024") int inFlightMax,
        @DefaultValue("false") boolean failFast,
        @DefaultValue Ssl ssl,
        @DefaultValue Config config,
        @DefaultValue Lock lock) {

    /**
     * TLS settings.
     *
     * @param bundle Name of the SSL bundle with the trusted authorities and the client certificate.
     * @param serverName Name to expect in server certificates instead of the endpoint's host.
     */
    public record Ssl(String bundle, String serverName) {}

    /**
     * Settings of {@code stele:} imports.
     *
     * @param refresh Whether imported properties follow changes in the store.
     * @param defer Whether imports start empty and are read in the background by the client bean, as tests with
     *     dynamic endpoints need.
     */
    public record Config(
            @DefaultValue("true") boolean refresh,
            @DefaultValue("false") boolean defer) {}

    /**
     * Settings of the {@link SteleLockRegistry}.
     *
     * @param prefix Prefix of the locks' keys.
     * @param ttl Time after which the locks of a dead process are released, in whole seconds.
     */
    public record Lock(
            @DefaultValue("locks/") String prefix,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration ttl) {}

    /** Omits the password. */
    @Override
    public String toString() {
        return "SteleProperties[endpoints=" + endpoints + ", username=" + username + "]";
    }

    /** {@code bundles} maps the name of an SSL bundle to the source of its current context. */
    ClientContext toContext(ClientProperties others, Function<String, Supplier<SSLContext>> bundles) {
        ClientContext context = new ClientContext()
                .endpoints(String.join(",", endpoints))
                .connectLazily(connectLazily)
                .connectTimeout(connectTimeout)
                .requestTimeout(requestTimeout)
                .inFlightMax(inFlightMax)
                .failFast(failFast);
        others.applyTo(context);
        if (cluster != null) {
            context.cluster(cluster);
        }
        if (exactlyOnce != null) {
            context.exactlyOnce(exactlyOnce);
        }
        if (StringUtils.hasText(ssl.bundle) || StringUtils.hasText(ssl.serverName)) {
            ClientTls tls = ClientTls.DEFAULT.withServerName(ssl.serverName == null ? "" : ssl.serverName);
            context.tls(StringUtils.hasText(ssl.bundle) ? tls.withSslContext(bundles.apply(ssl.bundle)) : tls);
        }
        int passwordCount = (StringUtils.hasLength(password) ? 1 : 0) + (passwordFile == null ? 0 : 1);
        if (passwordCount != (StringUtils.hasLength(username) ? 1 : 0)) {
            throw new IllegalArgumentException(
                    "set stele.username together with either stele.password or stele.password-file");
        }
        if (passwordCount > 0 && others.tokenFile() != null) {
            throw new IllegalArgumentException("set either stele.username or stele.token-file, not both");
        }
        return passwordCount == 0 ? context : context.credentials(this::credentials);
    }

    private Credentials credentials() {
        if (passwordFile == null) {
            return new Credentials(username, password);
        }
        try {
            return new Credentials(
                    username, TextFile.read(passwordFile.toPath()).replaceFirst("\\R\\z", ""));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read stele.password-file " + passwordFile, e);
        }
    }
}
