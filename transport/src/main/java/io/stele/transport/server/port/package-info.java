/** What a port serves and refuses, and what is known about a caller that has connected to it. */
package io.stele.transport.server.port;
