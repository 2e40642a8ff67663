package io.stele.transport.dial;

import io.stele.protocol.TimelineMark;

/** The server's identity and limits, from its handshake. */
public record ServerIdentity(long clusterId, long memberId, int frameLengthMax, TimelineMark timeline) {}
