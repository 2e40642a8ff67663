// One key: a version's value, what that version changed, and the list of versions.

import {printable} from './bytes.js';
import {renderDiff} from './diff.js';
import {badge, code, element, facts, muted, note, pager} from './dom.js';
import {bytes} from './format.js';
import {History} from './history.js';
import {isLockKey, readQueue, renderLocks, renderQueue, timeLeft} from './locks.js';
import {choice, integer, leaseLink, link} from './route.js';
import {downloadUrl, formatOf, renderValue} from './value.js';

const COMPACTED = Symbol('compacted');

export class KeyDetail {
  #store;
  #route;
  #onChange;
  #history = null;
  /** The version that is shown. Its value is read and compared only once. */
  #shown = null;

  constructor(store, route, onChange) {
    this.#store = store;
    this.#route = route;
    this.#onChange = onChange;
  }

  async render() {
    const {key} = this.#route;
    const revision = integer(this.#route, 'rev');
    this.#history ??= new History(this.#store, this.#route, this.#onChange);
    const latest = await this.#store.get(key, 0n);
    const identity = revision || (latest.pair?.modified ?? 0n);
    if (this.#shown?.identity !== identity) this.#shown = {identity, ...await this.#readVersion(revision, latest)};
    const {pair, content} = this.#shown;
    const isCurrent = pair && latest.pair && pair.modified >= latest.pair.modified;
    const queue = isCurrent && isLockKey(pair) && await readQueue(this.#store, key);
    return [
      element('h2', {}, code(printable(key, 1000)), pair && !isCurrent && badge('warn', 'earlier version')),
      pair && facts({
        'Version': String(pair.version),
        'Modified at revision': String(pair.modified),
        'Created at revision': String(pair.created),
        'Size': bytes(pair.value.length),
        'Lease': pair.lease ? [leaseLink(pair.lease), ' ', muted(await timeLeft(this.#store, pair.lease))] : 'none',
      }),
      queue ? await renderQueue(this.#store, queue) : await this.#renderLocks(),
      element('div', {className: 'versioned'},
        element('div', {}, content.cloneNode(true)),
        this.#renderVersions(await this.#history.page(latest), latest, revision || latest.revision)),
    ];
  }

  /** The locks with this key's name. Without a leader, a user's roles are unknown, but the key is still readable. */
  async #renderLocks() {
    try {
      return await renderLocks(this.#store, [`${this.#route.key}/`]);
    } catch (error) {
      if (!error.needsLeader) throw error;
      return note('Locks are not shown, because this member has no leader.');
    }
  }

  async #read(revision) {
    try {
      return (await this.#store.get(this.#route.key, revision, true)).pair;
    } catch (error) {
      if (!error.isCompacted) throw error;
      return COMPACTED;
    }
  }

  async #readVersion(revision, latest) {
    const pair = await this.#read(revision || latest.revision);
    if (pair === COMPACTED) return {content: note(`Revision ${revision} has been compacted.`)};
    if (!pair) {
      return {content: note(revision ? `This key did not exist at revision ${revision}.` : 'This key does not exist.')};
    }
    const previous = pair.version > 1n && await this.#read(pair.modified - 1n);
    const content = element('div', {},
      renderValue(pair.value, this.#route, downloadUrl(pair.value)),
      previous && element('h3', {}, `Changes from version ${pair.version - 1n}`),
      previous === COMPACTED ? note('That version has been compacted.') : previous && [
        previous.lease !== pair.lease
          && note('The lease was ', previous.lease ? leaseLink(previous.lease) : 'none', '.'),
        renderDiff(previous.value, pair.value, formatOf(this.#route.as, previous.value, pair.value)),
      ]);
    return {pair, content};
  }

  #renderVersions({versions, next, isCompacted, search, since}, latest, selected) {
    const route = {...this.#route, since};
    const rows = versions.map(({version, modified, at}, i) => {
      // The oldest version outlives the compaction of its own revision.
      const readable = isCompacted && i === versions.length - 1 ? at : modified;
      const rev = at === latest.revision ? null : readable;
      return choice(modified <= selected && selected <= at, {...route, rev, part: null},
        version ? `Version ${version}` : element('span', {className: 'bad'}, 'Deleted'), muted(`rev ${modified}`));
    });
    return element('div', {id: 'versions'},
      element('h3', {}, 'Versions'),
      element('div', {id: 'version-rows', className: 'rows'}, rows),
      isCompacted ? note('Older history has been compacted.') : search?.renderState(),
      pager(
        (route.until || route.rev) && link({...route, until: null, rev: null, part: null}, 'Newest'),
        next && link({...route, until: next}, 'Older')));
  }
}
