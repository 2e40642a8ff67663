/** Counters, logs, metrics and the status page. Nothing here changes what the node does. */
package io.stele.node.diagnostics;
