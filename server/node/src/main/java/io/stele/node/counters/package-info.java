/** What the node counts and times, for the metrics and the status page. */
package io.stele.node.counters;
