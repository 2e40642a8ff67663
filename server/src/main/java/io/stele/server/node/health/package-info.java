/** Supervision: corruption checks, alarms, election priority, automatic compaction and upgrades. */
package io.stele.server.node.health;
