package io.stele.gateway.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.stele.gateway.call.Callers;
import io.stele.protocol.TraceParent;
import io.stele.transport.server.port.Caller;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/** The HTTP/2 headers and trailers that gRPC defines. */
final class GrpcHeaders {
    static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
    static final AsciiString CLIENT_VERSION = AsciiString.cached("client-api-version");
    static final AsciiString GZIP = AsciiString.cached("gzip");

    private static final AsciiString IDENTITY = AsciiString.cached("identity");
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("application/grpc");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString ACCEPT_ENCODING = AsciiString.cached("grpc-accept-encoding");
    private static final AsciiString TOKEN = AsciiString.cached("token");

    /** Set by grpc-gateway proxies, whose certificate is not their client's (CVE-2018-16886). */
    private static final AsciiString PROXIED = AsciiString.cached("grpcgateway-accept");

    static final Http2Headers RESPONSE = ReadOnlyHttp2Headers.serverHeaders(
            false, HttpResponseStatus.OK.codeAsText(), HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE);
    static final Http2Headers OK_TRAILERS = ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

    static final long NO_TIMEOUT = Long.MAX_VALUE;
    static final long MALFORMED_TIMEOUT = -1;

    private static final String TIMEOUT_UNIT_LETTERS = "numSMH";
    private static final TimeUnit[] TIMEOUT_UNITS = TimeUnit.values();
    private static final int TIMEOUT_DIGITS_MAX = 8;

    /** Clients accept 8 KiB of trailers by default, and an error text can quote the request. */
    private static final int MESSAGE_LENGTH_MAX = 4096;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private GrpcHeaders() {}

    /** Accepts subtypes and parameters, as in {@code application/grpc+proto}. */
    static boolean isGrpc(CharSequence contentType) {
        int length = CONTENT_TYPE.length();
        if (contentType == null || !AsciiString.regionMatchesAscii(contentType, true, 0, CONTENT_TYPE, 0, length)) {
            return false;
        }
        return contentType.length() == length || contentType.charAt(length) == '+' || contentType.charAt(length) == ';';
    }

    static boolean isSupported(CharSequence encoding) {
        return encoding == null || IDENTITY.contentEquals(encoding) || GZIP.contentEquals(encoding);
    }

    /** The call's timeout, {@link #NO_TIMEOUT} or {@link #MALFORMED_TIMEOUT}. */
    static long timeoutNs(Http2Headers headers) {
        CharSequence text = headers.get(TIMEOUT);
        if (text == null) {
            return NO_TIMEOUT;
        }
        int digits = text.length() - 1;
        int unit = digits < 1 || digits > TIMEOUT_DIGITS_MAX ? -1 : TIMEOUT_UNIT_LETTERS.indexOf(text.charAt(digits));
        if (unit < 0) {
            return MALFORMED_TIMEOUT;
        }
        long count = 0;
        for (int i = 0; i < digits; i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                return MALFORMED_TIMEOUT;
            }
            count = 10 * count + digit - '0';
        }
        return TIMEOUT_UNITS[unit].toNanos(count);
    }

    static Caller caller(Channel channel, Http2Headers headers, boolean isTracing) {
        CharSequence header = headers.get(TOKEN);
        if (header == null) {
            header = headers.get(HttpHeaderNames.AUTHORIZATION);
        }
        String token = header == null ? null : header.toString();
        Caller caller =
                headers.contains(PROXIED) ? Callers.withoutCertificate(channel, token) : Callers.of(channel, token);
        return isTracing
                ? caller.withTrace(
                        TraceParent.parse(headers.get(TraceParent.HEADER), headers.getAll(TraceParent.STATE_HEADER)))
                : caller;
    }

    /** The end of a call that has sent its response headers. */
    static Http2Headers trailers(Status status) {
        Http2Headers trailers =
                new DefaultHttp2Headers(false).setInt(STATUS, status.getCode().value());
        return status.getDescription() == null ? trailers : trailers.set(MESSAGE, encode(status.getDescription()));
    }

    /** The whole response of a call that sends no message. */
    static Http2Headers trailersOnly(HttpResponseStatus http, Status status) {
        return trailers(status)
                .status(http.codeAsText())
                .set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE)
                .set(ACCEPT_ENCODING, GZIP);
    }

    /** Percent-encodes all but printable ASCII. HTTP/2 also forbids a space at either end of a value. */
    private static String encode(String message) {
        byte[] bytes = message.getBytes(UTF_8);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < bytes.length; i++) {
            byte next = bytes[i];
            boolean startsCharacter = (next & 0xC0) != 0x80;
            if (text.length() >= MESSAGE_LENGTH_MAX && startsCharacter) {
                return text.append("...").toString();
            }
            boolean isInnerSpace = next == ' ' && i > 0 && i < bytes.length - 1;
            if (isInnerSpace || (next > ' ' && next <= '~' && next != '%')) {
                text.append((char) next);
            } else {
                text.append('%').append(HEX.toHexDigits(next));
            }
        }
        return text.toString();
    }
}
