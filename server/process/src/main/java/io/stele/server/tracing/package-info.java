/** The thread that exports spans. Nothing here is loaded unless tracing is on. */
package io.stele.server.tracing;
