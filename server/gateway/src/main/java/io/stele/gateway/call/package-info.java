/** Methods, calls and their counters, independent of the protocol that carries them. */
package io.stele.gateway.call;
