/** Starts a member with real disks, sockets and threads. Start at {@code Server}. */
package io.stele.server;
