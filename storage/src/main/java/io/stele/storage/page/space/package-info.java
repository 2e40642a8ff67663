/** In-memory records of which blocks and value units are free, taken, or still reachable from a frozen state. */
package io.stele.storage.page.space;
