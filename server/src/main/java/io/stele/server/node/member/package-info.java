/** The node's peers: their connections, versions and the incarnation handshake. */
package io.stele.server.node.member;
