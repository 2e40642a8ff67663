// A key's versions, newest first.
//
// A read just before a version's revision finds the version before it. No read leads across a deletion, so those
// need a search.

import {DeletionSearch} from './deletions.js';
import {integer} from './route.js';

const PAGE_VERSIONS = 15;
/** About a minute of a very busy cluster. Most keys were never deleted, so a search of all history would be wasted. */
const SEARCH_DEPTH = 1_000_000n;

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
   * A version has the last revision `at` which it was current. A deletion has version 0. `since` is for the links to
   * other versions, so that they search as far back.
   */
  async page(latest) {
    const page = await this.#readPage(latest);
    return {...page, since: this.#search?.since ?? this.#route.since};
  }

  async #readPage(latest) {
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
        const found = pair ?? this.#deletions(latest).find(deletion => deletion.modified <= at);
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

  /** For a key that does not exist, the search goes on until it has found a deletion. */
  #deletions({pair, revision}) {
    const ranges = [[this.#key, `${this.#key}\0`]];
    const extent = {revision, depth: SEARCH_DEPTH, limit: PAGE_VERSIONS, wantsMore: found => !pair && !found.length};
    this.#search ??= new DeletionSearch(this.#store, ranges, this.#route, extent, this.#onChange);
    return this.#search.found;
  }
}
