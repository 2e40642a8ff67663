/** The process's log: its flags, formats, destinations and rotation. Start at {@code LogSetup}. */
package io.stele.server.logging;
