/** An in-memory peer network with injectable faults, for the simulator and for tests. */
package io.stele.transport.peer.sim;
