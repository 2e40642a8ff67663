/** Label indexes: their storage, maintenance and queries. */
package io.stele.server.machine.index;
