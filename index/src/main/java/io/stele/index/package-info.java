/** The key index: an off-heap cache of key metadata for point reads. */
package io.stele.index;
