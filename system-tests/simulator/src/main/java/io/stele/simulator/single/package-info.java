/** The deterministic simulation of a single node, with a fault at any disk operation. */
package io.stele.simulator.single;
