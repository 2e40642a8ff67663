// Sends requests to the member, and finds out why one fails or stays unanswered.

const TIMEOUT_MS = 15_000;
const PROBE_MS_MAX = 1000;
/** Over HTTP/1.1 a browser has six connections. Two watches and these requests leave one for `hasLeader`. */
const LEADER_REQUESTS_MAX = 3;
const NO_LEADER = 'etcdserver: no leader';
const NEEDS_LOGIN =
  /user name is empty|invalid auth token|revision of auth store is old|CommonName of client|authentication failed/;

/** With this header, a member without a leader refuses a request at once, instead of waiting for an election. */
export const REQUIRE_LEADER = {'grpc-metadata-hasleader': 'true'};

/** A request that the member has refused. The patterns match etcd's error texts, which are fixed. */
export class ApiError extends Error {
  get needsLogin() { return NEEDS_LOGIN.test(this.message); }
  get needsLeader() { return this.message === NO_LEADER; }
  get isDenied() { return /permission denied|user name not found/.test(this.message); }
  get isCompacted() { return this.compactRevision > 0n || this.message.includes('required revision has been compacted'); }
}

export const withTimeout = (...signals) => AbortSignal.any([...signals, AbortSignal.timeout(TIMEOUT_MS)]);

/** Returns a successful response, and throws for any other. */
export async function request(path, options) {
  // No other site can send this header, so the member recognizes its page behind any proxy.
  const headers = {...options?.headers, 'Stele-Page': '1'};
  const response = await fetch(path, {cache: 'no-store', ...options, headers});
  if (response.ok) return response;
  if (!response.headers.get('content-type')?.includes('json')) throw new Error(`HTTP status ${response.status}`);
  const body = await response.json();
  const error = new ApiError(body.message ?? body.error.message);
  // A request that arrives before the member has noticed the loss of its leader ends as a timeout.
  const mayNeedLeader = [503, 504].includes(response.status) && !error.needsLeader;
  throw mayNeedLeader && await hasLeader() === false ? new ApiError(NO_LEADER) : error;
}

const queues = Array(LEADER_REQUESTS_MAX).fill(Promise.resolve());

/** Runs a request that only a member with a leader answers. `send` gets the headers that it must add. */
export function withLeader(send) {
  const result = queues.shift().then(() => send(REQUIRE_LEADER));
  queues.push(Promise.allSettled([result]));
  return result;
}

/** The metrics need neither a user nor a leader, and every port has them. */
export async function metric(name, signal) {
  const metrics = await (await request('/metrics', {signal})).text();
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(metrics)[1]);
}

/** Null if the member does not say within a second. */
function hasLeader() {
  const late = new AbortController();
  setTimeout(() => late.abort(), PROBE_MS_MAX);
  return metric('etcd_server_has_leader', late.signal).then(value => value > 0, () => null);
}

/** The reason why an answer is missing, or null if the member is only slow. */
export async function silenceCause() {
  const answer = await hasLeader();
  if (answer === null) return new Error('the member does not answer');
  return answer ? null : new ApiError(NO_LEADER);
}
