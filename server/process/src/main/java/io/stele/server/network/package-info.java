/** Opens a member's client and peer ports, on which the node thread sleeps. */
package io.stele.server.network;
