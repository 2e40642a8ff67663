/** Label indexes: their storage, maintenance and queries. See docs/decisions/indexes.md for the design. */
package io.stele.machine.index;
