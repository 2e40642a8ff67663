/** A deterministic key index, for the simulator and tests. */
package io.stele.index.sim;
