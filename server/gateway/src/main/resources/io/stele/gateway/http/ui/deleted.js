// One page of the keys that were deleted under a prefix, newest first. Each opens at its last version.

import {printable} from './bytes.js';
import {DeletionSearch} from './deletions.js';
import {badge, code, element, note, pager, table} from './dom.js';
import {count} from './format.js';
import {link} from './route.js';

const FIRST_DEPTH = 10_000n;
const PAGE_ROWS = 50;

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
    const title = (...rest) => element('h2', {}, 'Deleted keys', prefix && code(printable(prefix, 1000)), rest);
    const ranges = await this.#store.readable(prefix);
    if (ranges.length === 0) return [title(), note('Your roles may read no keys here.')];
    const {revision} = await this.#store.get(ranges[0][0] || '\0', 0n);
    // One more than a page shows whether there is a next one.
    const extent = {revision, depth: FIRST_DEPTH, limit: PAGE_ROWS + 1, wantsMore: found => found.length <= PAGE_ROWS};
    this.#search ??= new DeletionSearch(this.#store, ranges, this.#route, extent, this.#onChange);

    const {found, newer, counts, since, isDone} = this.#search;
    const state = this.#search.renderState();
    const page = found.slice(0, PAGE_ROWS);
    const position = isDone && page.length > 0
      && `${count(counts.newer + 1)} to ${count(counts.newer + page.length)} of ${count(counts.total)}`;
    const rows = await Promise.all(page.map(deletion => this.#renderRow(deletion, since)));
    const pageLink = (first, text) => link({...this.#route, since, until: first?.modified, start: first?.key}, text);
    return [
      title(position && element('small', {}, position)),
      rows.length > 0 && [
        note('To bring keys back, run ', code('stelectl undelete PREFIX --rev N'),
          ', where N is the revision before the deletion.'),
        element('div', {id: 'deleted', className: 'grid rows'}, table(['Deleted at revision', 'Key'], rows)),
      ],
      rows.length === 0 && isDone && note('No deleted key was found.'),
      pager(
        this.#route.until && pageLink(null, 'First page'),
        newer.length > 0 && pageLink(newer.length > PAGE_ROWS ? newer.at(-PAGE_ROWS) : null, 'Previous page'),
        found.length > PAGE_ROWS && pageLink(found[PAGE_ROWS], 'Next page')),
      state,
    ];
  }

  async #renderRow({key, modified}, since) {
    const {pair} = await this.#store.get(key, 0n);
    const target = link({view: 'keys', key, rev: modified - 1n, since}, code(printable(key, 120)));
    return [String(modified), [target, pair && [' ', badge('good', 'exists again')]]];
  }
}
