// Keeps a view current, at a cost that does not depend on the rate of writes.

import {REQUIRE_LEADER, silenceCause} from './request.js';

export const RETRY_MS = 3000;
const SILENCE_MS_MAX = 1000;
const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 5000;
const WATCH_WINDOW_MS = 3000;
const WATCH_WINDOW_BYTES_MAX = 3 * 1024 * 1024;
const WATCH_WINDOW_EVENTS_MAX = 500;

export const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

/** Reports each second why a load takes so long. A member that is only slow gets one more second. */
async function reportSilence(isLoading, onSilence) {
  for (let isFirst = true; ; isFirst = false) {
    await sleep(SILENCE_MS_MAX);
    const cause = isLoading() && await silenceCause();
    if (!isLoading()) return;
    if (cause || !isFirst) onSilence(cause ?? new Error('the answer is late'));
  }
}

/**
 * Loads and shows a view: now, after a failure, after `intervalMs` if given, and when the returned function is called.
 * Loads never overlap, and a slow one is followed by a longer pause.
 *
 * A member that hangs, or has just lost its leader, accepts a request and says nothing. `onSilence` gets the cause long
 * before the request times out, and a late answer is still shown.
 */
export function keepCurrent(signal, {load, show, fail, onSilence, intervalMs}) {
  let wake;
  signal.addEventListener('abort', () => wake?.());
  (async () => {
    while (!signal.aborted) {
      const woken = new Promise(resolve => wake = resolve);
      const startMs = performance.now();
      let waitMs = intervalMs;
      let isLoading = true;
      if (onSilence) reportSilence(() => isLoading && !signal.aborted, onSilence);
      try {
        const loaded = await load();
        if (!signal.aborted) show(loaded);
      } catch (error) {
        if (!signal.aborted) fail(error);
        waitMs = RETRY_MS;
      }
      isLoading = false;
      const timer = waitMs && setTimeout(wake, waitMs);
      await sleep(Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, 3 * (performance.now() - startMs))));
      await woken;
      clearTimeout(timer);
    }
  })();
  return () => wake?.();
}

/**
 * Watches a prefix from now on. A watch that exceeds its budget is closed and opened again later, and so misses events.
 * `onChange` gets {events, isBusy, error} whenever the keys may have changed.
 */
export async function follow(store, prefix, onChange) {
  let isBusy = false;
  while (!store.signal.aborted) {
    let [byteCount, eventCount] = [0, 0];
    let error = null;
    const timer = setInterval(() => {
      if (isBusy) onChange({events: [], isBusy: false});
      [byteCount, eventCount, isBusy] = [0, 0, false];
    }, WATCH_WINDOW_MS);
    try {
      const ranges = await store.readable(prefix);
      if (ranges.length === 0) return;
      const admits = bytes => (byteCount += bytes) <= WATCH_WINDOW_BYTES_MAX && eventCount <= WATCH_WINDOW_EVENTS_MAX;
      await store.watch(ranges, {}, events => {
        eventCount += events.length;
        onChange({events, isBusy});
      }, {admits, headers: REQUIRE_LEADER});
      isBusy = true;
    } catch (cause) {
      error = cause;
    } finally {
      clearInterval(timer);
    }
    if (!store.signal.aborted) onChange({events: [], isBusy, error});
    await sleep(RETRY_MS);
  }
}
