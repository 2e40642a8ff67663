/** Encodes the most frequent responses directly as protobuf, without message objects. */
package io.stele.gateway.wire;
