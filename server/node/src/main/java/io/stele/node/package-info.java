/** A node's recovery and duty cycle, shared by the server and the simulator. Start at {@code NodeAgent}. */
package io.stele.node;
