/** Opens a member's client and peer ports, and lets the node thread sleep on them. */
package io.stele.server.network;
