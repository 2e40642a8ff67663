package io.stele.gateway.call;

import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ChannelCaller;

/** Builds a request's {@link Caller} from its connection and its token. Only the node verifies either. */
public final class Callers {
    private static final String BEARER = "Bearer ";

    /** Covers simple tokens and JWTs. A longer token is not kept beyond its call, where no budget would count it. */
    private static final int KEPT_TOKEN_LENGTH_MAX = 2048;

    /** Reused while a connection repeats its token, which lets the node skip verifying the token again. */
    private static final AttributeKey<Caller> PREVIOUS = AttributeKey.valueOf(Callers.class, "previous");

    private Callers() {}

    /** {@code header}: a token, with or without "Bearer", or null. Without one, the certificate names the user. */
    public static Caller of(Channel channel, String header) {
        String token = token(header);
        Attribute<Caller> previous = channel.attr(PREVIOUS);
        Caller caller = previous.get();
        if (caller == null || !caller.token().equals(token)) {
            caller = ChannelCaller.of(channel).withToken(token);
            previous.set(token.length() <= KEPT_TOKEN_LENGTH_MAX ? caller : null);
        }
        return caller;
    }

    /** For requests that a browser or a proxy may have sent for a third party: the certificate names no user. */
    public static Caller withoutCertificate(Channel channel, String header) {
        Caller caller = of(channel, header);
        return caller.certificateName().isEmpty()
                ? caller
                : new Caller(caller.token(), "", caller.address(), caller.isPeerPort(), caller.hasCertificate());
    }

    private static String token(String header) {
        if (header == null) {
            return "";
        }
        return header.startsWith(BEARER) ? header.substring(BEARER.length()) : header;
    }
}
