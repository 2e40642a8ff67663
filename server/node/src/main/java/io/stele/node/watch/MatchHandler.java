package io.stele.node.watch;

/** Receives the watchers whose key or range includes the key that was looked up. */
interface MatchHandler {
    void onMatch(WatcherList watchers);
}
