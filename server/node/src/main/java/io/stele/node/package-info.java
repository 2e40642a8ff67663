/**
 * The duty cycle of a member and its wiring, shared by the server and the simulator. {@code NodeAgent} runs the cycle,
 * whose longer phases are {@code PeerTraffic}, {@code RaftSender} and {@code Applier}. {@code Node} connects the parts,
 * after {@code StorageRecovery} has opened the data directory. Everything else belongs in a package below.
 */
package io.stele.node;
