// Finds deleted keys. Only a watch does, by scanning the history of all keys, so it begins a limited number of
// revisions back.

import {compare, printable} from './bytes.js';
import {code, element, failure, note, pager, table} from './dom.js';
import {count} from './format.js';
import {RETRY_MS, sleep} from './live.js';
import {integer, link} from './route.js';

const DEPTH_DEFAULT = 10_000n;
const LISTED_KEYS_MAX = 200;

const newestFirst = (a, b) => compare(b.modified, a.modified) || compare(a.key, b.key);

/** Searches the route's `depth` of revisions before `revision`, and keeps the newest deletions up to its `until`. */
export class DeletionSearch {
  /** Newest first. */
  found = [];
  #route;
  #depth;
  #since;
  #isDone = false;
  #isCompacted = false;
  #error = null;

  constructor(store, ranges, route, revision, limit, onChange) {
    this.#route = route;
    this.#depth = integer(route, 'depth') || DEPTH_DEFAULT;
    this.#since = revision > this.#depth ? revision - this.#depth : 1n;
    this.#run(store, ranges, integer(route, 'until'), limit, onChange);
  }

  async #run(store, ranges, until, limit, onChange) {
    const onEvents = (events, isCaughtUp) => {
      this.#error = null;
      this.#isDone ||= isCaughtUp;
      // A watch that is opened again repeats its events.
      this.found = [...this.found, ...events.filter(event => !until || event.modified <= until)].sort(newestFirst)
        .filter((event, i, all) => i === 0 || newestFirst(all[i - 1], event) !== 0).slice(0, limit);
      onChange();
    };
    while (!store.signal.aborted) {
      try {
        await store.watch(ranges, {start_revision: this.#since, filters: ['NOPUT'], fragment: true}, onEvents);
      } catch (error) {
        if (error.compactRevision > this.#since) {
          [this.#since, this.#isCompacted] = [error.compactRevision, true];
        } else {
          this.#error = error;
          await sleep(RETRY_MS);
        }
      }
    }
  }

  get isDone() {
    return this.#isDone;
  }

  /** Says how far the search has come, or what it has covered. */
  renderState() {
    if (this.#error) return failure(new Error(`Cannot look for deletions (${this.#error.message}).`));
    if (!this.#isDone) return element('p', {className: 'muted', role: 'status'}, 'Searching for deletions…');
    if (this.#isCompacted) return note('Older history has been compacted.');
    return this.#since > 1n && [
      note(`Deletions are listed for the last ${count(this.#depth)} revisions.`),
      pager(link({...this.#route, depth: this.#depth * 10n}, 'Search further back')),
    ];
  }
}

/** The keys that were deleted under a prefix. Each opens at its last version. */
export class DeletedKeys {
  #store;
  #route;
  #onChange;
  #search = null;

  constructor(store, route, onChange) {
    this.#store = store;
    this.#route = route;
    this.#onChange = onChange;
  }

  async render() {
    const {prefix = ''} = this.#route;
    const title = element('h2', {}, 'Deleted keys', prefix && code(printable(prefix, 1000)));
    const ranges = await this.#store.readable(prefix);
    if (ranges.length === 0) return [title, note('Your roles may read no keys here.')];
    const {revision} = await this.#store.get(ranges[0][0] || '\0', 0n);
    this.#search ??=
      new DeletionSearch(this.#store, ranges, this.#route, revision, LISTED_KEYS_MAX + 1, this.#onChange);
    const {found, isDone} = this.#search;
    const rows = found.slice(0, LISTED_KEYS_MAX).map(({key, modified}) =>
      [String(modified), link({view: 'keys', key, rev: modified - 1n}, code(printable(key, 120)))]);
    return [
      title,
      rows.length > 0 && [
        note('To bring keys back, run ', code('stelectl undelete PREFIX --rev N'),
          ', where N is the revision before the deletion.'),
        element('div', {id: 'deleted', className: 'grid rows'}, table(['Deleted at revision', 'Key'], rows)),
      ],
      rows.length === 0 && isDone && note('No deleted key was found.'),
      found.length > rows.length && note(`These are the newest ${rows.length}. A longer prefix finds the others.`),
      this.#search.renderState(),
    ];
  }
}
