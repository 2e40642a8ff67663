package io.stele.gateway.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.stele.gateway.port.UnreadResponses;

/**
 * One HTTP request.
 *
 * @param channel the client's connection or HTTP/2 stream
 * @param request valid only while the call is being opened
 * @param uri the decoded path and query
 * @param keepAlive whether the connection stays open after the response
 * @param reservation the memory of the response until the client has read it
 * @param onDone to be run once the response is written
 */
public record HttpCall(
        Channel channel,
        FullHttpRequest request,
        QueryStringDecoder uri,
        boolean keepAlive,
        UnreadResponses.Reservation reservation,
        Runnable onDone) {

    /** Sends a complete response and ends the call. */
    void reply(HttpResponseStatus status, String type, String body) {
        HttpReplies.send(channel, keepAlive, status, type, body);
        onDone.run();
    }
}
