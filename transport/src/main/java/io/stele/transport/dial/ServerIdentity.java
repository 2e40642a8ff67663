package io.stele.transport.dial;

/** The server's identity and limits, from its handshake. */
public record ServerIdentity(long clusterId, long memberId, int frameLengthMax) {}
