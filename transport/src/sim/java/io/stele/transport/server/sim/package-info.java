/** An in-memory, deterministic client link for the simulator and for tests. */
package io.stele.transport.server.sim;
