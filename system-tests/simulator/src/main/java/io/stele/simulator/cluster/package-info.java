/** The deterministic simulation of a cluster: members, clients, the network and their faults. */
package io.stele.simulator.cluster;
