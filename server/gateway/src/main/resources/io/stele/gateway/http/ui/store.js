// Reads through etcd's JSON API. Revisions and lease IDs have 64 bits, so they are BigInts.
//
// Ranges are read at the newest revision, where the member takes their count from the branches of its key tree. At an
// older revision, in descending order or with a filter, it may have to scan the whole range.

import {END, compare, prefixEnd} from './bytes.js';
import {ApiError, metric, request, withLeader, withTimeout} from './request.js';
import {asUser, user} from './session.js';

const ALL_KEYS = [['\0', END]];
const LIST_BYTES_MAX = 512 * 1024;
/** The routes that need a leader. The member answers all others from its own state. */
const LEADER_ROUTES = /^(auth\/|lease\/timetolive)/;

const toJson = message => JSON.stringify(message, (_, value) => typeof value === 'bigint' ? String(value) : value);

const bounds = ([from, to]) =>
  to === `${from}\0` ? {key: btoa(from)} : {key: btoa(from), range_end: btoa(to === END ? '\0' : to)};

const parsePair = pair => ({
  key: atob(pair.key),
  value: atob(pair.value ?? ''),
  created: BigInt(pair.create_revision ?? 0),
  modified: BigInt(pair.mod_revision),
  version: BigInt(pair.version ?? 0),
  lease: BigInt(pair.lease ?? 0),
});

function parsePermission(permission) {
  const [key, end] = [atob(permission.key ?? ''), atob(permission.range_end ?? '')];
  return [key || '\0', end === '' ? `${key}\0` : end === '\0' ? END : end];
}

function merge(ranges) {
  const merged = [];
  for (const [from, to] of ranges.sort((a, b) => compare(a[0], b[0]))) {
    const last = merged.at(-1);
    if (!last || from > last[1]) merged.push([from, to]);
    else if (to > last[1]) last[1] = to;
  }
  return merged;
}

async function* chunks(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) yield chunk.value;
}

/** The requests of one view, which end with its signal. A range is [from, to). */
export class Store {
  #readable = null;

  constructor(signal) {
    this.signal = signal;
  }

  /** The request ends when `read` returns, even if the response goes on. */
  #post(route, messages, signal, read, extraHeaders = {}) {
    const send = async headers => {
      const done = new AbortController();
      try {
        return await read(await request(`/v3/${route}`, {
          method: 'POST',
          headers: {...headers, ...extraHeaders},
          body: messages.map(toJson).join('\n'),
          signal: AbortSignal.any([signal, done.signal]),
        }));
      } catch (error) {
        if (error.isDenied) this.#readable = null;
        throw error;
      } finally {
        done.abort();
      }
    };
    return asUser(LEADER_ROUTES.test(route) ? headers => withLeader(more => send({...headers, ...more})) : send);
  }

  #call(route, message) {
    return this.#post(route, [message], withTimeout(this.signal), response => response.json());
  }

  /** For a response that ends with a list, and that the API cannot page. Reads only the start of a long one. */
  #callForList(route, message) {
    return this.#post(route, [message], withTimeout(this.signal), async response => {
      let text = '';
      for await (const chunk of chunks(response)) {
        text += chunk;
        if (text.length > LIST_BYTES_MAX) {
          return {...JSON.parse(`${text.slice(0, text.lastIndexOf(',', LIST_BYTES_MAX))}]}`), isCut: true};
        }
      }
      return JSON.parse(text);
    });
  }

  /** Reads are serializable, so that they work without a quorum. */
  async #range(range, options) {
    const reply = await this.#call('kv/range', {...bounds(range), serializable: true, ...options});
    const pairs = (reply.kvs ?? []).map(parsePair);
    return {pairs, count: Number(reply.count ?? 0), revision: BigInt(reply.header.revision)};
  }

  async #readPermissions() {
    // Root needs no look-up, and so no quorum. Without a user, either all is readable or the next request asks for one.
    if (!user() || user() === 'root' || !(await this.#call('auth/status', {})).enabled) return ALL_KEYS;
    const {roles = []} = await this.#call('auth/user/get', {name: user()});
    if (roles.includes('root')) return ALL_KEYS;
    const replies = await Promise.all(roles.map(role => this.#call('auth/role/get', {role})));
    return merge(replies.flatMap(({perm = []}) => perm).filter(perm => perm.permType !== 'WRITE').map(parsePermission));
  }

  get isRestricted() {
    return this.#readable !== ALL_KEYS;
  }

  /** The parts of a prefix that the user may read, in order. The member refuses a range that reaches beyond them. */
  async readable(prefix, start = prefix) {
    const [from, to] = [start > prefix ? start : prefix, prefixEnd(prefix)];
    this.#readable ??= await this.#readPermissions();
    return this.#readable.map(([a, b]) => [a > from ? a : from, b < to ? b : to]).filter(([a, b]) => a < b);
  }

  async count(prefix) {
    const parts = await Promise.all((await this.readable(prefix)).map(range => this.#range(range, {count_only: true})));
    return parts.reduce((sum, part) => sum + part.count, 0);
  }

  /** The first keys of a prefix from `start` on, without values, and without leases unless they are asked for. */
  async keys(prefix, start, limit, withLeases = false) {
    const pairs = [];
    for (const range of await this.readable(prefix, start)) {
      if (pairs.length === limit) break;
      const rest = limit - pairs.length;
      const reply = withLeases ? this.keysWithLeases(range, rest) : this.#range(range, {keys_only: true, limit: rest});
      pairs.push(...(await reply).pairs);
    }
    return pairs;
  }

  /**
   * The keys of a short range with their leases, which a keys-only read has only if it is sorted by value. Without a
   * sort order, the limit applies before the sort.
   */
  keysWithLeases(range, limit) {
    return this.#range(range, {keys_only: true, sort_target: 'VALUE', limit});
  }

  /** A key as of a revision, or now for 0n, and the store's revision. */
  async get(key, revision, withValue = false) {
    const reply = await this.#range([key, `${key}\0`], {revision, keys_only: !withValue});
    return {pair: reply.pairs[0], revision: reply.revision};
  }

  leaseCount() {
    return metric('stele_leases', withTimeout(this.signal));
  }

  async leaseIds() {
    return ((await this.#call('lease/leases', {})).leases ?? []).map(lease => BigInt(lease.ID));
  }

  /** The TTL is negative if there is no such lease. */
  async lease(id, withKeys = false) {
    const reply = await this.#callForList('lease/timetolive', {ID: id, keys: withKeys});
    const keys = (reply.keys ?? []).map(key => atob(key));
    return {id, ttl: Number(reply.TTL ?? 0), granted: Number(reply.grantedTTL ?? 0), keys, isCut: reply.isCut};
  }

  /**
   * Calls `onEvents` for each response, also for the empty one that confirms a watch. With a start revision, its second
   * argument tells when the history has been sent. Returns when `onEvents` returns true or `admits` refuses the length
   * of a chunk, and throws at any other end.
   */
  watch(ranges, options, onEvents, {admits = () => true, headers} = {}) {
    const messages = ranges.map(range => ({create_request: {...bounds(range), ...options}}));
    if (options.start_revision) messages.push({progress_request: {}});
    return this.#post('watch', messages, this.signal, async response => {
      let rest = '';
      for await (const chunk of chunks(response)) {
        if (!admits(chunk.length)) return;
        const lines = (rest + chunk).split('\n');
        rest = lines.pop();
        for (const {result, error} of lines.map(line => JSON.parse(line))) {
          if (error || result.canceled) {
            const reason = error?.message ?? result.cancel_reason ?? 'the revision has been compacted';
            throw Object.assign(new ApiError(reason), {compactRevision: BigInt(result?.compact_revision ?? 0)});
          }
          const events = (result.events ?? []).map(event => parsePair({...event.kv, value: ''}));
          if (onEvents(events, result.watch_id === '-1')) return;
        }
      }
      throw new Error('the member has ended the watch');
    }, headers);
  }
}
