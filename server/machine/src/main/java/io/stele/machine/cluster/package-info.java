/** Replicated cluster metadata: members, alarms and the downgrade target. */
package io.stele.machine.cluster;
