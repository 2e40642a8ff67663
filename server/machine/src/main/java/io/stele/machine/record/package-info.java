/** The record formats of the state machine's trees, its metadata and its digest. */
package io.stele.machine.record;
