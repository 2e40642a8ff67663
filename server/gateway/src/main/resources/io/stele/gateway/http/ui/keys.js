// The Keys view: the tree, and beside it the selected key or else the changes under the prefix.

import {directoryOf, parsePrintable, printable} from './bytes.js';
import {DeletedKeys} from './deleted.js';
import {badge, byId, code, describe, element, failure, fill, note, pager, table} from './dom.js';
import {clock} from './format.js';
import {KeyDetail} from './key.js';
import {follow, keepCurrent} from './live.js';
import {renderLocks} from './locks.js';
import {link, url} from './route.js';
import {user} from './session.js';
import {Store} from './store.js';
import {readTree, renderTree} from './tree.js';

const CHANGES_MAX = 20;
const DETAIL_INTERVAL_MS = 2000;
const SEARCH_DELAY_MS = 250;

/** The API cannot page backwards without a scan, so this remembers each page's start by the URL of the next page. */
const previousPages = new Map();
/** The newest view's list of changes, for the view that follows it when a hidden tab is shown again. */
let kept = null;

const prefixOf = ({prefix, key}) => prefix ?? directoryOf(key ?? '');
const pageUrl = (prefix, from) => url({view: 'keys', prefix, from});

function changeRow({key, version, modified, seenMs}) {
  const kind = version === 0n ? ['bad', 'deleted'] : version === 1n ? ['good', 'created'] : ['leader', 'changed'];
  const target = link({view: 'keys', key, rev: modified}, code(printable(key, 120)));
  return [clock(seenMs), String(modified), badge(...kind), target];
}

/** One page of the tree with its watch. It stays while the user selects keys and versions. */
export class KeysView {
  #store;
  #route;
  #prefix;
  #tree = null;
  #changes = [];
  #hasGaps = false;
  #watch = null;
  /** A member that hangs leaves the watch open. Only the reads of the right pane notice it. */
  #timeout = null;
  #refreshDetail;

  constructor(route, signal) {
    this.#store = new Store(signal);
    this.#prefix = prefixOf(route);
    if (kept?.prefix === this.#prefix && kept.user === user()) [this.#changes, this.#hasGaps] = [kept.changes, true];
    if (parsePrintable(byId('prefix').value) !== this.#prefix) byId('prefix').value = printable(this.#prefix);
    byId('tree').ariaBusy = 'true';
    fill('live');
    const refreshTree = keepCurrent(signal, {
      load: () => readTree(this.#store, this.#prefix, route.from ?? this.#prefix),
      show: tree => this.#showTree(tree),
      fail: error => {
        byId('tree').ariaBusy = null;
        fill('tree', failure(error));
      },
    });
    follow(this.#store, this.#prefix, change => {
      this.#record(change);
      refreshTree();
      this.#refreshDetail();
    });
  }

  covers(route) {
    return route.view === 'keys' && prefixOf(route) === this.#prefix && route.from === this.#route.from;
  }

  select(route, signal) {
    this.#route = route;
    if (this.#tree) this.#showTree(this.#tree);
    const Detail = route.key ? KeyDetail : route.deleted && DeletedKeys;
    const detail = Detail && new Detail(new Store(signal), route, () => this.#refreshDetail());
    const show = (content, error) => {
      this.#timeout = error?.name === 'TimeoutError' ? error : null;
      this.#showBadge();
      byId('detail').ariaBusy = null;
      fill('detail', content);
    };
    byId('detail').ariaBusy = 'true';
    this.#refreshDetail = keepCurrent(signal, {
      load: () => detail ? detail.render() : this.#renderPrefix(),
      show,
      fail: error => show(failure(error), error),
      onSilence: error => {
        this.#timeout = error;
        this.#showBadge();
      },
      intervalMs: DETAIL_INTERVAL_MS,
    });
  }

  #record({events, isBusy, error}) {
    const seen = events.slice(-CHANGES_MAX).reverse().map(event => ({...event, seenMs: Date.now()}));
    this.#changes = [...seen, ...this.#changes].slice(0, CHANGES_MAX);
    this.#hasGaps ||= Boolean(isBusy || error);
    kept = {prefix: this.#prefix, user: user(), changes: this.#changes};
    this.#watch = {isBusy, error};
    this.#showBadge();
  }

  #showBadge() {
    const error = this.#watch?.error ?? this.#timeout;
    if (error) fill('live', badge('bad', `May be stale (${describe(error)})`));
    else if (!this.#watch) fill('live');
    else fill('live', this.#watch.isBusy ? badge('warn', 'Busy: updated every few seconds') : badge('good', 'Live'));
  }

  #showTree(tree) {
    const isNew = !this.#tree;
    const hasFocus = byId('tree').contains(document.activeElement);
    const {from} = this.#route;
    this.#tree = tree;
    byId('tree').ariaBusy = null;
    fill('tree', renderTree(tree, this.#route, previousPages.get(pageUrl(this.#prefix, from))));
    if (!isNew) return;
    if (tree.next) previousPages.set(pageUrl(this.#prefix, tree.next), from);
    const rows = byId('tree-rows');
    const current = rows.querySelector('[aria-current]');
    rows.scrollTop = (current?.offsetTop ?? 0) - rows.clientHeight / 2;
    if (hasFocus && !document.activeElement.matches('a')) current?.focus();
  }

  async #renderPrefix() {
    const [first] = await this.#store.keys(this.#prefix, this.#prefix, 1);
    return [
      element('h2', {}, this.#prefix ? code(printable(this.#prefix, 1000)) : 'All keys'),
      // The prefix may be a lock's name, its directory, or the start of a contender's key.
      this.#prefix && await renderLocks(this.#store, [`${this.#prefix}/`, this.#prefix]),
      element('h3', {}, 'Latest changes'),
      this.#changes.length === 0
        ? note('Changes under this prefix appear here as they happen. Select a key to see its value and versions.')
        : element('div', {id: 'changes', className: 'grid rows'},
          table(['Seen at', 'Revision', 'Change', 'Key'], this.#changes.map(changeRow))),
      this.#hasGaps && note('The watch was interrupted or too busy, so this list may omit changes.'),
      pager(
        link({view: 'keys', prefix: this.#prefix || null, deleted: 1}, 'List deleted keys'),
        this.#prefix && first?.key !== this.#prefix
          && link({view: 'keys', key: this.#prefix}, 'Look for a deleted key with exactly this name')),
    ];
  }
}

let searchTimer;
let hasSearched = false;

/** One search takes one entry in the browser's history, however it is typed. */
function search() {
  clearTimeout(searchTimer);
  const target = pageUrl(parsePrintable(byId('prefix').value) || null);
  if (hasSearched) location.replace(target);
  else location.assign(target);
  hasSearched = true;
}

/** Opens the key with this whole name, if there is one and the user has not moved on. */
async function openKey(key) {
  const searched = location.hash;
  try {
    const [first] = await new Store(new AbortController().signal).keys(key, key, 1);
    if (first?.key === key && location.hash === searched) location.replace(url({view: 'keys', prefix: key, key}));
  } catch (error) {
    if (location.hash === searched) fill('detail', failure(error));
  }
}

byId('prefix').addEventListener('focus', () => hasSearched = false);
byId('prefix').addEventListener('input', () => {
  clearTimeout(searchTimer);
  searchTimer = setTimeout(search, SEARCH_DELAY_MS);
});
byId('key-search').addEventListener('submit', event => {
  event.preventDefault();
  search();
  openKey(parsePrintable(byId('prefix').value));
  byId('tree').focus();
});
