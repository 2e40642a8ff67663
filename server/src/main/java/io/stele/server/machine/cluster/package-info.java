/** Replicated cluster metadata: members, alarms and the downgrade target. */
package io.stele.server.machine.cluster;
