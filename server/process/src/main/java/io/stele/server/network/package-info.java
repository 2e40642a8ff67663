/** Opens a member's client and peer ports, on which the node thread sleeps, and the ports of the commands. */
package io.stele.server.network;
