/** The sample load that warms up the JVM before a member serves clients. */
package io.stele.server.warmup;
