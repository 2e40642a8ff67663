/**
 * Blocking requests to running members, for the cluster's identity, their timelines and the highest known revision. A
 * starting member and the commands both use them.
 */
package io.stele.server.inquiry;
