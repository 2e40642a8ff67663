/** Watches: matches events to watchers and delivers them in order. Start at {@code WatchHub}. */
package io.stele.server.watch;
