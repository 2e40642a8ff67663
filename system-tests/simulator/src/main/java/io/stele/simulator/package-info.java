/** The deterministic simulation of a single node, and the parts that it shares with the cluster simulation. */
package io.stele.simulator;
