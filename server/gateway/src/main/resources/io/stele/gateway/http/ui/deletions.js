// Finds deletions. Only a watch does, by scanning the history of all keys from a revision on. So a search begins with
// the newest revisions, and goes further back only while it has found too little.

import {compare} from './bytes.js';
import {describe, element, failure, note, pager} from './dom.js';
import {RETRY_MS, sleep} from './live.js';
import {integer, link} from './route.js';

const DEPTH_FACTOR = 10n;

const newestFirst = (a, b) => compare(b.modified, a.modified) || compare(a.key, b.key);

/** A watch that is opened again repeats its events. */
const merge = (known, events) => [...known, ...events].sort(newestFirst)
  .filter((event, i, all) => i === 0 || newestFirst(all[i - 1], event) !== 0);

/**
 * Counts all deletions since a revision, and keeps those around one place. The route's `until` and `start` are the
 * revision and the key of that place, and its `since` is the revision at which the search begins.
 */
export class DeletionSearch {
  /** From the place on, newest first. */
  found = [];
  /** Just before the place, newest first. */
  newer = [];
  /** Null until a watch has sent its history. */
  counts = null;
  /** The oldest revision that is searched. */
  since;
  isDone = false;
  #route;
  #revision;
  #isCompacted = false;
  #error = null;

  /**
   * `revision` is the store's. Without a `since`, the search begins `depth` revisions before it. It keeps `limit`
   * deletions on each side, and goes further back while `wantsMore` says so of those found.
   */
  constructor(store, ranges, route, {revision, depth, limit, wantsMore}, onChange) {
    this.#route = route;
    this.#revision = revision;
    const since = integer(route, 'since');
    this.since = since && since <= revision ? since : this.#before(depth);
    const until = integer(route, 'until');
    const isNewer = event => until > 0n && newestFirst(event, {modified: until, key: route.start ?? ''}) < 0;
    this.#run(store, onChange, () => {
      const counts = {total: 0, newer: 0};
      return store.watch(ranges, {start_revision: this.since, filters: ['NOPUT'], fragment: true}, (events, isLast) => {
        const newer = events.filter(isNewer);
        this.newer = merge(this.newer, newer).slice(-limit);
        this.found = merge(this.found, events.filter(event => !isNewer(event))).slice(0, limit);
        counts.total += events.length;
        counts.newer += newer.length;
        this.#error = null;
        const goesOn = isLast && this.#hasOlderHistory && wantsMore(this.found);
        if (isLast) [this.counts, this.isDone] = [counts, !goesOn];
        if (goesOn) this.since = this.#furtherBack;
        onChange();
        return goesOn;
      });
    });
  }

  async #run(store, onChange, watch) {
    while (!store.signal.aborted) {
      try {
        await watch();
      } catch (error) {
        if (error.compactRevision > this.since) {
          [this.since, this.#isCompacted] = [error.compactRevision, true];
          [this.found, this.newer] = [this.found, this.newer].map(all => all.filter(old => old.modified >= this.since));
        } else {
          this.#error = error;
          onChange();
          await sleep(RETRY_MS);
        }
      }
    }
  }

  #before(depth) {
    return this.#revision > depth ? this.#revision - depth : 1n;
  }

  get #hasOlderHistory() {
    return this.since > 1n && !this.#isCompacted;
  }

  get #furtherBack() {
    return this.#before((this.#revision - this.since + 1n) * DEPTH_FACTOR);
  }

  /** Says how far the search has come, or what it has covered. */
  renderState() {
    if (this.#error) return failure(new Error(`Cannot look for deletions (${describe(this.#error)}).`));
    if (!this.isDone) return element('p', {className: 'muted', role: 'status'}, 'Searching for deletions…');
    if (this.#isCompacted) return note('Older history has been compacted.');
    return this.#hasOlderHistory && [
      note(`Deletions before revision ${this.since} are not included.`),
      pager(link({...this.#route, since: this.#furtherBack}, 'Search further back')),
    ];
  }
}
