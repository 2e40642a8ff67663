/** How the gateway adds etcd's protocols to the node's ports. */
package io.stele.transport.frontend;
