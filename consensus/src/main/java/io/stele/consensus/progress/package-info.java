/** The leader's replication state and flow control for each member. */
package io.stele.consensus.progress;
