/** Election priority and leadership transfer. */
package io.stele.server.node.leadership;
