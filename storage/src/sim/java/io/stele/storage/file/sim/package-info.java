/** A deterministic in-memory disk with fault injection, for tests and the simulator. */
package io.stele.storage.file.sim;
