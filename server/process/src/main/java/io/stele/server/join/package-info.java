/** Asks running members for the cluster's identity, and whether this member was removed. */
package io.stele.server.join;
