/**
 * What a member does unasked, apart from leadership: alarms, automatic compaction, the schedule of checkpoints, the
 * corruption check and the repair that follows it, the building of label indexes, and raising the feature level.
 */
package io.stele.node.maintenance;
