/** The client's end of a native connection. */
package io.stele.transport.dial;
