/**
 * The sample load, which runs the request paths against scratch members. It serves the warm-up of a cluster member and
 * the training run for the class data archive; docs/decisions/warm-up.md has the reasons.
 */
package io.stele.server.warmup;
