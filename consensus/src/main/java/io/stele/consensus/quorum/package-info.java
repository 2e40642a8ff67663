/** Majority arithmetic for commits and elections. */
package io.stele.consensus.quorum;
