/** The applied state and its maintenance, with the node's identity, settings and counters. */
package io.stele.server.node.state;
