/** The native protocol's frames, message table and errors, which servers and clients share. */
package io.stele.protocol;
