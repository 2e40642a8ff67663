// The Leases view: a page of leases with their keys, or one lease.

import {compare, fromText, parsePrintable, printable} from './bytes.js';
import {byId, code, describe, element, facts, failure, fill, muted, note, pager, table} from './dom.js';
import {count, ttl} from './format.js';
import {keepCurrent} from './live.js';
import {isLockKey, lockId, placeBadge, readQueue, renderQueue} from './locks.js';
import {integer, keyLink, leaseLink, leaseText, link, parseLease, url} from './route.js';
import {showHealth} from './status.js';
import {Store} from './store.js';

const INTERVAL_MS = 3000;
const PAGE_LEASES = 25;
const PAGE_KEYS = 50;
const ROW_KEYS = 3;
const QUEUES_MAX = 3;
/** The API lists all leases or none. Beyond this many, they are found through their keys. */
const LISTED_LEASES_MAX = 10_000;
const SCANNED_KEYS = 500;

export class LeasesView {
  #store;
  #route;
  #isListDenied = false;
  /** The first keys of each lease that has too many to read them again. */
  #cutKeys = new Map();
  /** The locks that this refresh has read, by kind and prefix. */
  #queues = new Map();

  constructor(route, signal) {
    this.#store = new Store(signal);
    this.#route = route;
    const show = content => {
      byId('lease-list').ariaBusy = null;
      fill('lease-list', content);
      showHealth('', '', []);
    };
    byId('lease-list').ariaBusy = 'true';
    keepCurrent(signal, {
      load: () => {
        this.#queues.clear();
        return route.id ? this.#renderLease(parseLease(route.id)) : this.#renderList();
      },
      show,
      fail: error => show(failure(error)),
      onSilence: error => showHealth('bad', '', [`May be stale (${describe(error)}).`]),
      intervalMs: INTERVAL_MS,
    });
  }

  async #read(id) {
    if (this.#cutKeys.has(id)) return {...await this.#store.lease(id), keys: this.#cutKeys.get(id), isCut: true};
    try {
      const lease = await this.#store.lease(id, true);
      if (lease.isCut) this.#cutKeys.set(id, lease.keys);
      return lease;
    } catch (error) {
      if (!error.isDenied) throw error;
      return {...await this.#store.lease(id), isDenied: true};
    }
  }

  async #renderKey(key, lease) {
    if (!isLockKey({key, lease})) return element('div', {}, keyLink(key));
    const lock = lockId(key);
    if (!this.#queues.has(lock)) this.#queues.set(lock, readQueue(this.#store, key));
    const contender = (await this.#queues.get(lock)).contenders.find(other => other.key === key);
    return element('div', {}, keyLink(key), ' ', contender && placeBadge(contender));
  }

  async #renderLease(id) {
    const lease = await this.#read(id);
    const title = element('h2', {}, 'Lease', code(leaseText(id)));
    if (lease.ttl < 0) return [title, note('This lease does not exist. It may have expired, or been revoked.')];
    const page = Number(integer(this.#route, 'page')) || 1;
    const keys = lease.keys.slice((page - 1) * PAGE_KEYS, page * PAGE_KEYS);
    const rows = await Promise.all(keys.map(key => this.#renderKey(key, id)));
    const queues = await Promise.all([...this.#queues.values()].slice(0, QUEUES_MAX));
    return [
      title,
      facts({
        'Time left': ttl(lease),
        'Decimal ID': String(id),
        'Keys': lease.isDenied ? '–' : `${lease.isCut ? 'more than ' : ''}${count(lease.keys.length)}`,
      }),
      element('div', {id: 'lease-keys', className: 'rows grid'}, rows),
      lease.isDenied && note('Its keys are not listed, because your roles may not read all of them.'),
      lease.isCut && note('To list all of its keys, run ', code(`stelectl lease timetolive --keys ${leaseText(id)}`)),
      pager(
        page > 1 && link({...this.#route, page: page - 1}, 'Previous page'),
        page * PAGE_KEYS < lease.keys.length && link({...this.#route, page: page + 1}, 'Next page')),
      await Promise.all(queues.map(queue => renderQueue(this.#store, queue))),
    ];
  }

  /** Sorted by ID, because the API's order changes with each keep-alive. */
  async #pageById() {
    const all = (await this.#store.leaseIds()).map(leaseText).sort();
    const rest = all.filter(id => id >= (this.#route.start ?? ''));
    return {
      leases: await Promise.all(rest.slice(0, PAGE_LEASES).map(id => this.#read(parseLease(id)))),
      next: rest[PAGE_LEASES] && {start: rest[PAGE_LEASES]},
      summary: `${count(all.length)} in all`,
    };
  }

  async #pageByKey(reason) {
    const {prefix = '', from} = this.#route;
    const scanned = await this.#store.keys(prefix, from, SCANNED_KEYS + 1);
    let next = scanned[SCANNED_KEYS]?.key;
    const ranges = (await this.#store.readable(prefix, from))
      .map(([start, end]) => [start, next && next < end ? next : end]).filter(([start, end]) => start < end);
    // The higher limit leaves room for keys that were created since the scan.
    const replies = await Promise.all(ranges.map(range => this.#store.keysWithLeases(range, 2 * SCANNED_KEYS)));
    const pairs = replies.flatMap(reply => reply.pairs).filter(pair => pair.lease)
      .sort((a, b) => compare(a.key, b.key));
    const keysByLease = new Map();
    for (const {key, lease} of pairs) {
      if (!keysByLease.has(lease) && keysByLease.size === PAGE_LEASES) {
        next = key;
        break;
      }
      keysByLease.set(lease, [...keysByLease.get(lease) ?? [], key]);
    }
    const scope = prefix ? `keys under ${printable(prefix, 120)}` : 'keys';
    return {
      leases: await Promise.all([...keysByLease].map(async ([id, keys]) => ({...await this.#store.lease(id), keys}))),
      next: next && {from: next},
      summary: `${reason}Each page has the leases of up to ${SCANNED_KEYS} ${scope}.`,
    };
  }

  async #page() {
    if (this.#route.prefix || this.#route.from) return this.#pageByKey('');
    if (!this.#isListDenied) {
      const total = await this.#store.leaseCount();
      if (total > LISTED_LEASES_MAX) return this.#pageByKey(`${count(total)} in all. `);
      try {
        return await this.#pageById();
      } catch (error) {
        if (!error.isDenied) throw error;
        this.#isListDenied = true;
      }
    }
    return this.#pageByKey('Your roles may not list all leases. ');
  }

  async #renderList() {
    const {view, prefix, from, start} = this.#route;
    const {leases, next, summary} = await this.#page();
    const rows = await Promise.all(leases.map(async lease => [leaseLink(lease.id), ttl(lease), [
      await Promise.all(lease.keys.slice(0, ROW_KEYS).map(key => this.#renderKey(key, lease.id))),
      lease.keys.length === 0 && muted(lease.isDenied ? 'hidden' : 'none'),
      lease.keys.length > ROW_KEYS
        && muted(`and ${lease.isCut ? 'over ' : ''}${count(lease.keys.length - ROW_KEYS)} more`),
    ]]));
    return [
      element('h2', {}, 'Leases', element('small', {}, summary)),
      rows.length === 0
        ? note('There are no leases on this page.')
        : element('div', {id: 'lease-rows', className: 'grid rows'}, table(['Lease', 'Time left', 'Keys'], rows)),
      pager((from || start) && link({view, prefix}, 'First page'), next && link({view, prefix, ...next}, 'Next page')),
    ];
  }
}

function onSearch(form, toRoute) {
  byId(form).addEventListener('submit', event => {
    event.preventDefault();
    location.assign(url({view: 'leases', ...toRoute(event.target.elements[0].value)}));
    byId('lease-list').focus();
  });
}

onSearch('lease-search', text => ({prefix: parsePrintable(text) || null}));
onSearch('lease-lookup', text => ({id: fromText(text.trim()) || null}));
