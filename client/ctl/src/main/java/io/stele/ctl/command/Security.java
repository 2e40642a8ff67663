package io.stele.ctl.command;

import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.ctl.text.Octets;
import java.nio.file.Path;
import java.util.List;

/** The TLS and authentication flags of one cluster, with etcdctl's names and rules. Empty text means not set. */
public record Security(
        boolean usesTls,
        String caFile,
        String certFile,
        String keyFile,
        boolean skipsVerification,
        String serverName,
        String user,
        String password,
        String token) {
    public static final Security NONE = new Security(false, "", "", "", false, "", "", "", "");

    /** The prefix of make-mirror's flags for the destination cluster. */
    public static final String DESTINATION = "dest-";

    public static Flag[] flags(String prefix) {
        String scope = prefix.isEmpty() ? "" : "destination: ";
        return new Flag[] {
            Flag.string(prefix + "cacert", "", scope + "CA bundle (PEM) that verifies server certificates"),
            Flag.string(prefix + "cert", "", scope + "client certificate (PEM)"),
            Flag.string(prefix + "key", "", scope + "private key (PEM) of the client certificate"),
            Flag.bool(prefix + "insecure-transport", scope + "set to false to use TLS without a certificate flag")
                    .withDefault("true"),
            Flag.bool(prefix + "insecure-skip-tls-verify", scope + "accept any server certificate (for tests only)"),
            Flag.string(prefix + "user", "", scope + "name[:password]; prompts if no password is given"),
            Flag.string(prefix + "password", "", scope + "password; the user name may then contain colons"),
            Flag.string(prefix + "auth-jwt-token", "", scope + "JWT to use instead of a user and password")
        };
    }

    public static Security of(Invocation invocation, String prefix) {
        String ca = file(invocation, prefix + "cacert");
        String cert = file(invocation, prefix + "cert");
        String key = file(invocation, prefix + "key");
        if (cert.isEmpty() != key.isEmpty()) {
            throw Invocation.badArguments("--" + prefix + "cert and --" + prefix + "key must be given together");
        }
        boolean skips = invocation.flag(prefix + "insecure-skip-tls-verify");
        boolean usesTls = skips || !ca.isEmpty() || !cert.isEmpty() || !invocation.flag(prefix + "insecure-transport");

        String user = invocation.text(prefix + "user");
        String password = invocation.text(prefix + "password");
        String token = invocation.text(prefix + "auth-jwt-token");
        if (!user.isEmpty() && !token.isEmpty()) {
            throw Invocation.badArguments(
                    "--" + prefix + "user and --" + prefix + "auth-jwt-token are mutually exclusive");
        }
        if (!user.isEmpty() && password.isEmpty()) {
            int colon = user.indexOf(':');
            if (colon == 0) {
                throw Invocation.badArguments("empty user name is not allowed");
            }
            password = colon < 0
                    ? invocation.runner().password(prefix.isEmpty() ? "Password: " : "Destination Password: ", user)
                    : user.substring(colon + 1);
            user = colon < 0 ? user : user.substring(0, colon);
        }
        boolean verifiesDomain = prefix.isEmpty() && !invocation.flag(Invocation.INSECURE_DISCOVERY);
        String serverName =
                verifiesDomain ? Octets.text(invocation.discoveryDomain()).replaceFirst("\\.$", "") : "";
        return new Security(
                usesTls,
                ca,
                cert,
                key,
                skips,
                serverName,
                Octets.text(user),
                Octets.text(password),
                Octets.text(token));
    }

    /** An unset shell variable must not turn TLS off silently. */
    private static String file(Invocation invocation, String flag) {
        if ("".equals(invocation.line().given(flag))) {
            throw Invocation.badArguments("empty string is passed to --" + flag + " option");
        }
        return Octets.text(invocation.text(flag));
    }

    /** As in etcdctl, an endpoint's scheme takes precedence over the flags. */
    public boolean isTls(String endpoint) {
        String url = normalized(endpoint);
        return url.contains("://") ? url.startsWith("https://") || url.startsWith("unixs://") : usesTls;
    }

    /** Go's clients also take {@code :2379} for this host, and {@code unix:path} for a socket. */
    private static String normalized(String endpoint) {
        int hostAt = endpoint.contains("://") ? endpoint.indexOf("://") + "://".length() : 0;
        if (hostAt == 0 && (endpoint.startsWith("unix:") || endpoint.startsWith("unixs:"))) {
            return endpoint.replaceFirst(":", "://");
        }
        boolean lacksHost = endpoint.startsWith(":", hostAt) && !endpoint.startsWith("unix");
        return lacksHost ? endpoint.substring(0, hostAt) + "localhost" + endpoint.substring(hostAt) : endpoint;
    }

    public boolean isAnyTls(List<String> endpoints) {
        for (String endpoint : endpoints) {
            if (isTls(endpoint)) {
                return true;
            }
        }
        return false;
    }

    ClientContext context(List<String> endpoints) {
        ClientContext context = new ClientContext();
        for (String endpoint : endpoints) {
            context.endpoints(Octets.text(normalized(endpoint)));
        }
        if (isAnyTls(endpoints)) {
            ClientTls tls = caFile.isEmpty() ? ClientTls.DEFAULT : ClientTls.DEFAULT.withTrustedCa(Path.of(caFile));
            tls = certFile.isEmpty() ? tls : tls.withCertificate(Path.of(certFile), Path.of(keyFile));
            tls = serverName.isEmpty() ? tls : tls.withServerName(serverName);
            context.tls(skipsVerification ? tls.withInsecureSkipVerify() : tls);
        }
        if (!user.isEmpty()) {
            context.credentials(user, password);
        } else if (!token.isEmpty()) {
            context.token(() -> token);
        }
        return context;
    }

    /** A map key. A record's generated {@code hashCode} would add tens of milliseconds to every command. */
    List<Object> asKey() {
        return List.of(usesTls, caFile, certFile, keyFile, skipsVerification, serverName, user, password, token);
    }

    @Override
    public String toString() {
        return "Security[user=" + user + "]";
    }
}
