/** The link between members: checksummed frames on Aeron UDP, with key exchange and encryption. */
package io.stele.transport.peer;
