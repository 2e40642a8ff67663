// A key's versions, newest first.
//
// A read just before a version's revision finds the version before it. No read leads across a deletion, so those
// need a search.

import {DeletionSearch} from './deletions.js';
import {integer} from './route.js';

const PAGE_VERSIONS = 15;

export class History {
  #store;
  #route;
  #key;
  #onChange;
  /** The reads of the last page by their revision. Only a compaction changes their results. */
  #reads = new Map();
  #search = null;

  /** The route's `until` is the newest revision to list. */
  constructor(store, route, onChange) {
    this.#store = store;
    this.#route = route;
    this.#key = route.key;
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
    let at = integer(this.#route, 'until') || latest.revision;
    try {
      for (;;) {
        const pair = known.has(at) ? known.get(at) : (await this.#store.get(this.#key, at)).pair;
        this.#reads.set(at, pair);
        if (versions.length === PAGE_VERSIONS) return {versions, next: at};
        const found = pair ?? this.#deletions(latest.revision).find(deletion => deletion.modified <= at);
        if (!found) return {versions, search: this.#search};
        versions.push({...found, at});
        at = found.modified - 1n;
        if (at === 0n) return {versions};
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

  #deletions(revision) {
    const ranges = [[this.#key, `${this.#key}\0`]];
    this.#search ??= new DeletionSearch(this.#store, ranges, this.#route, revision, PAGE_VERSIONS, this.#onChange);
    return this.#search.found;
  }
}
