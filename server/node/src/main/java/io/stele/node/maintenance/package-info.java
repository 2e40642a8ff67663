/** Entries that the node proposes by itself: alarms, compactions, index slices and feature levels. */
package io.stele.node.maintenance;
