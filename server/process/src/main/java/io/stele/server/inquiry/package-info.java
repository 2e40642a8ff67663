/** Asks running members for the cluster's identity, and for their timelines. */
package io.stele.server.inquiry;
