/** Usage accounting by user, address and key prefix, for limits and fair sharing. */
package io.stele.node.usage;
