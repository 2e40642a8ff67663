/** What the peer link needs of the TCP peer port. */
package io.stele.transport.peer.tcp;
