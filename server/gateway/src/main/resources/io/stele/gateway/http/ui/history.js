// A key's versions, newest first.
//
// A read just before a version's revision finds the version before it. No read leads across a deletion: only a watch
// finds those, by scanning the history of all keys. So that watch begins a limited number of revisions back.

import {RETRY_MS, sleep} from './live.js';

const PAGE_VERSIONS = 15;

export class History {
  #store;
  #key;
  #until;
  #depth;
  #onChange;
  /** The reads of the last page by their revision. Only a compaction changes their results. */
  #reads = new Map();
  #deletions = [];
  #search = null;

  /** `until`: the newest revision to list, or 0n. `depth`: the number of revisions to search for deletions. */
  constructor(store, key, until, depth, onChange) {
    this.#store = store;
    this.#key = key;
    this.#until = until;
    this.#depth = depth;
    this.#onChange = onChange;
  }

  /**
   * Returns {versions} and why they end: `next`, `isCompacted`, or the `search` that has found no earlier deletion.
   * A version has the last revision `at` which it was current. A deletion has version 0.
   */
  async page(latest) {
    const known = await this.#uncompactedReads();
    known.set(latest.revision, latest.pair);
    this.#reads = new Map();
    const versions = [];
    let at = this.#until || latest.revision;
    try {
      for (;;) {
        const pair = known.has(at) ? known.get(at) : (await this.#store.get(this.#key, at)).pair;
        this.#reads.set(at, pair);
        if (versions.length === PAGE_VERSIONS) return {versions, next: at};
        if (!pair && !this.#search) this.#watchDeletions(latest.revision);
        const found = pair ?? this.#deletions.findLast(deletion => deletion.modified <= at);
        if (!found) return {versions, search: this.#search};
        versions.push({...found, at});
        at = found.modified - 1n;
        if (at === 0n) return {versions, search: {since: 1n}};
      }
    } catch (error) {
      if (!error.isCompacted) throw error;
      return {versions, isCompacted: true};
    }
  }

  async #uncompactedReads() {
    try {
      if (this.#reads.size > 0) await this.#store.get(this.#key, [...this.#reads.keys()].at(-1));
      return this.#reads;
    } catch (error) {
      if (!error.isCompacted) throw error;
      return new Map();
    }
  }

  async #watchDeletions(revision) {
    let start = revision > this.#depth ? revision - this.#depth : 1n;
    const search = this.#search = {since: start};
    while (!this.#store.signal.aborted) {
      try {
        const options = {start_revision: start, filters: ['NOPUT']};
        await this.#store.watch([[this.#key, `${this.#key}\0`]], options, events => {
          search.error = null;
          if (events.length === 0) return;
          start = events.at(-1).modified + 1n;
          const listed = events.filter(event => !this.#until || event.modified <= this.#until);
          this.#deletions = [...this.#deletions, ...listed].slice(-PAGE_VERSIONS);
          this.#onChange();
        });
      } catch (error) {
        if (error.compactRevision > start) {
          start = error.compactRevision;
          Object.assign(search, {since: start, isCompacted: true});
        } else {
          search.error = error;
          await sleep(RETRY_MS);
        }
      }
    }
  }
}
