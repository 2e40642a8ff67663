/** gRPC on Netty's HTTP/2 codec: messages, status trailers, deadlines, keepalive and shutdown. */
package io.stele.gateway.grpc;
