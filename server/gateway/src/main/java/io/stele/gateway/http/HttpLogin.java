package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AttributeKey;
import io.stele.gateway.call.Callers;
import io.stele.gateway.node.AuthReader;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.Access;
import io.stele.transport.server.port.Caller;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.Consumer;

/**
 * Finds the {@link Caller} of a v2 or status page request: basic auth, a token, or the client certificate.
 *
 * <p>The node exchanges a password for a token. The connection reuses that token only for the same Authorization
 * header, because a proxy may send many users' requests over one connection.
 */
public final class HttpLogin {
    private static final String BASIC = "Basic ";
    private static final AttributeKey<Login> PREVIOUS = AttributeKey.valueOf(HttpLogin.class, "previous");

    private record Login(String header, Caller caller) {}

    private final NodeCalls node;
    private final Channel channel;
    private final String header;
    private final boolean isCrossOrigin;

    public HttpLogin(NodeCalls node, HttpCall call) {
        this(
                node,
                call.channel(),
                call.request().headers().get(HttpHeaderNames.AUTHORIZATION, ""),
                call.request().headers().contains(HttpHeaderNames.ORIGIN));
    }

    HttpLogin(NodeCalls node, Channel channel, String header, boolean isCrossOrigin) {
        this.node = node;
        this.channel = channel;
        this.header = header;
        this.isCrossOrigin = isCrossOrigin;
    }

    boolean hasPassword() {
        return header.regionMatches(true, 0, BASIC, 0, BASIC.length());
    }

    /** Calls exactly one of the callbacks. While authentication is disabled, any password passes. */
    public void resolve(Consumer<Caller> then, Consumer<Status> onFailure) {
        if (!hasPassword()) {
            // A page of another site must not act with the certificate that the browser presents for it.
            then.accept(isCrossOrigin ? Callers.withoutCertificate(channel, header) : Callers.of(channel, header));
            return;
        }
        Caller known = previousOrAnonymous();
        node.call(known, node.writer().accessCheck(Access.USER), reply -> then.accept(known), failure -> {
            if (Statuses.isAuthFailure(failure)) {
                authenticate(then, onFailure);
            } else {
                onFailure.accept(failure);
            }
        });
    }

    private Caller previousOrAnonymous() {
        Login previous = channel.attr(PREVIOUS).get();
        boolean isSame =
                previous != null && MessageDigest.isEqual(header.getBytes(UTF_8), previous.header.getBytes(UTF_8));
        return isSame ? previous.caller : Callers.withoutCertificate(channel, null);
    }

    private void authenticate(Consumer<Caller> then, Consumer<Status> onFailure) {
        String[] nameAndPassword = decode().split(":", 2);
        if (nameAndPassword.length < 2) {
            onFailure.accept(Statuses.of(ApiError.AUTH_FAILED));
            return;
        }
        Caller anonymous = Callers.withoutCertificate(channel, null);
        node.call(
                anonymous,
                node.writer().authenticate(nameAndPassword[0], nameAndPassword[1]),
                reply -> {
                    Caller caller = anonymous.withToken(
                            AuthReader.token(node.reader(), reply).getToken());
                    channel.attr(PREVIOUS).set(new Login(header, caller));
                    then.accept(caller);
                },
                onFailure);
    }

    /** Empty if the header is not base64. */
    private String decode() {
        try {
            return new String(
                    Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
