/** The key index: an off-heap cache of the answers to point reads, with one writer and many readers. */
package io.stele.index;
