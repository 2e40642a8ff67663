/** Checks of replies, the applied log and the files, for single nodes and clusters. */
package io.stele.simulator.check;
