// Who holds a lock and who waits. In the locks and elections of etcd and Stele, each contender writes NAME/LEASE on
// that lease, and the oldest key holds. A read-write lock has NAME/read/LEASE and NAME/write/LEASE.

import {compare, directoryOf, prefixEnd, printable} from './bytes.js';
import {badge, code, describe, element, muted, note, table} from './dom.js';
import {count, ttl} from './format.js';
import {keyLink, leaseLink, link} from './route.js';

const CONTENDERS_MAX = 1000;
/** So many keys of a longer directory are enough to say that its lock is too long to show. */
const SAMPLE_KEYS = 50;
const ROWS_MAX = 20;
const PREVIEWS_MAX = 200;

const previews = new Map();
/** The versions of the keys that were last found to look like contenders without being any. */
let lookalikes = '';

/** The lease that a contender with this key would have, in hexadecimal. */
const leaseName = key => /\/(-?[\da-f]{1,16})(-[\da-f]+)?$/.exec(key)?.[1];

export function isLockKey({key, lease}) {
  const name = leaseName(key);
  return lease !== 0n && [lease, BigInt.asUintN(64, lease)].some(id => id.toString(16) === name);
}

const lockPrefix = key => directoryOf(key).replace(/\/(read|write)\/$/, '/');

/** The same for all contenders of one lock. A lock and a read-write lock can have the same prefix. */
export const lockId = key => `${lockPrefix(key) === directoryOf(key)} ${lockPrefix(key)}`;

/** Only the leader knows. Without it, the rest of a view is still worth showing. */
export const timeLeft = (store, id) => store.lease(id).then(ttl, error => `unknown (${describe(error)})`);

/** The contenders for the lock that a key belongs to, oldest first, or the `problem` that hides their order. */
export async function readQueue(store, key) {
  const prefix = lockPrefix(key);
  const directories = prefix === directoryOf(key) ? [prefix] : [`${prefix}read/`, `${prefix}write/`];
  const hidden = problem => ({prefix, contenders: [], problem});
  try {
    const reply = await store.keysWithLeases([directories[0], prefixEnd(directories.at(-1))], CONTENDERS_MAX);
    if (reply.count > CONTENDERS_MAX) return hidden(`Its ${count(reply.count)} keys are too many to put in order.`);
    const contends = pair => isLockKey(pair) && directories.includes(directoryOf(pair.key));
    const all = reply.pairs.filter(pair => directories.some(directory => pair.key.startsWith(directory)))
      .sort((a, b) => compare(a.created, b.created));
    // Any older key under the prefix blocks a contender, also one of a nested lock. Newer ones play no part.
    const pairs = all.slice(0, all.findLastIndex(contends) + 1);
    const writer = pairs.findIndex(pair => pair.key.startsWith(directories.at(-1)));
    const holders = writer < 0 ? pairs.length : Math.max(1, writer);
    let waiters = 0;
    const contenders = pairs.map((pair, i) => ({...pair, place: contends(pair) ? i < holders ? 0 : ++waiters : null}));
    return {prefix, contenders, isReadWrite: directories.length > 1};
  } catch (error) {
    if (!error.isDenied) throw error;
    return hidden('Your roles may not read all of its keys.');
  }
}

/** The keys under a prefix that contend for a lock whose keys that prefix covers, and not for a nested lock. */
async function findContenders(store, prefix) {
  const total = await store.count(prefix);
  if (total === 0) return [];
  const pairs = await store.keys(prefix, prefix, total > CONTENDERS_MAX ? SAMPLE_KEYS : CONTENDERS_MAX);
  const isNamed = ({key}) => leaseName(key) && prefix.startsWith(lockPrefix(key));
  if (!pairs.some(isNamed)) return [];
  // Names such as `1` and `2026-12` are hexadecimal too. Only the lease tells, for which the member reads the values.
  const span = pairs.slice(pairs.findIndex(isNamed), pairs.findLastIndex(isNamed) + 1);
  const versions = span.map(({modified, key}) => `${modified} ${key}`).join();
  if (versions === lookalikes) return [];
  const found = (await store.keys(prefix, span[0].key, span.length, true)).filter(isNamed).filter(isLockKey);
  if (found.length === 0) lookalikes = versions;
  return found.map(pair => pair.key);
}

/** The tables of the locks whose contenders are under one of these prefixes. */
export async function renderLocks(store, prefixes) {
  const keys = (await Promise.all(prefixes.map(prefix => findContenders(store, prefix)))).flat();
  const oneOfEach = new Map(keys.sort(compare).map(key => [lockId(key), key])).values();
  return Promise.all([...oneOfEach].map(async key => renderQueue(store, await readQueue(store, key))));
}

/** A key without a place is no contender. */
export function placeBadge({place}) {
  if (place === null) return badge('bad', 'blocks later keys');
  return place === 0 ? badge('good', 'holds') : badge('warn', `waits #${place}`);
}

/** A candidate's value usually names its process. Each version's is read only once. */
async function preview(store, {key, modified}) {
  const id = `${modified} ${key}`;
  if (!previews.has(id)) {
    const {pair} = await store.get(key, 0n, true);
    if (previews.size === PREVIEWS_MAX) previews.clear();
    previews.set(id, printable(pair?.value ?? '', 32));
  }
  return previews.get(id);
}

export async function renderQueue(store, {prefix, contenders, problem, isReadWrite}) {
  const rows = await Promise.all(contenders.slice(0, ROWS_MAX).map(async contender => [
    placeBadge(contender),
    code(await preview(store, contender) || '–'),
    String(contender.created),
    contender.lease ? leaseLink(contender.lease) : muted('none'),
    contender.lease ? await timeLeft(store, contender.lease) : '–',
    keyLink(contender.key),
  ]));
  return element('div', {className: 'queue'},
    element('h3', {}, isReadWrite ? 'Read-write lock' : 'Lock or election',
      link({view: 'keys', prefix}, code(printable(prefix, 120)))),
    problem ? note(problem) : [
      element('div', {className: 'grid'}, table(['State', 'Value', 'Since rev', 'Lease', 'Time left', 'Key'], rows)),
      note(contenders.length > ROWS_MAX && `${count(contenders.length - ROWS_MAX)} more follow. `,
        'The state follows from the names and ages of the keys. ', isReadWrite
          ? 'If read and write are two separate locks, the oldest key of each holds.'
          : 'In a semaphore of N permits, the first N hold.'),
    ]);
}
