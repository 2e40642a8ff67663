/** Reads a continuous backup offline: finds what can be restored, and replays it through the state machine. */
package io.stele.backup.restore;
