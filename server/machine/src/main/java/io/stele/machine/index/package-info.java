/** Label indexes: their storage, maintenance and queries. See docs/design/storage.md for the design. */
package io.stele.machine.index;
