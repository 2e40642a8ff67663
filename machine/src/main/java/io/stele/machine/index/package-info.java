/** Label indexes: their storage, maintenance and queries. */
package io.stele.machine.index;
