// Sends requests as the signed-in user. The tab stores its token. The password stays in memory, to renew that token.

import {fromText} from './bytes.js';

const TIMEOUT_MS = 15_000;
const NEEDS_LOGIN =
  /user name is empty|invalid auth token|revision of auth store is old|CommonName of client|authentication failed/;

/** A request that the member has refused. The patterns match etcd's error texts, which are fixed. */
export class ApiError extends Error {
  get needsLogin() { return NEEDS_LOGIN.test(this.message); }
  get isDenied() { return /permission denied|user name not found/.test(this.message); }
  get isCompacted() { return this.compactRevision > 0n || this.message.includes('required revision has been compacted'); }
}

let password = null;
let renewal = null;

/** What /ui/session says about this port and the browser's certificate. */
export const connection = {};

/** Dispatches "login", with a message as its detail, when the user has to sign in. */
export const events = new EventTarget();

export const passwordUser = () => sessionStorage.getItem('user');
export const user = () => passwordUser() ?? connection.certificateUser;
export const withTimeout = (...signals) => AbortSignal.any([...signals, AbortSignal.timeout(TIMEOUT_MS)]);

/** Returns a successful response, and throws for any other. */
export async function request(path, options) {
  // No other site can send this header, so the member recognizes its page behind any proxy.
  const headers = {...options?.headers, 'Stele-Page': '1'};
  const response = await fetch(path, {cache: 'no-store', ...options, headers});
  if (response.ok) return response;
  if (!response.headers.get('content-type')?.includes('json')) throw new Error(`HTTP status ${response.status}`);
  const body = await response.json();
  throw new ApiError(body.message ?? body.error.message);
}

export async function connect() {
  Object.assign(connection, await (await request('/ui/session', {signal: withTimeout()})).json());
}

function credentials() {
  // Without the JSON API there are no tokens, but /ui/data takes a password.
  return sessionStorage.getItem('token') ?? (password && `Basic ${btoa(fromText(`${user()}:${password}`))}`);
}

export async function signIn(name, secret) {
  if (connection.servesKeys) {
    const body = JSON.stringify({name, password: secret});
    const response = await request('/v3/auth/authenticate', {method: 'POST', body, signal: withTimeout()});
    sessionStorage.setItem('token', (await response.json()).token);
  }
  sessionStorage.setItem('user', name);
  password = secret;
}

export function signOut() {
  sessionStorage.removeItem('token');
  sessionStorage.removeItem('user');
  password = null;
}

/** Runs an action with the user's headers, and once more if its token has expired. */
export async function asUser(action) {
  const used = credentials();
  try {
    return await action(used ? {authorization: used} : {}).catch(async error => {
      if (!error.needsLogin || password === null) throw error;
      if (credentials() === used) await (renewal ??= signIn(user(), password).finally(() => renewal = null));
      // A watch can outlive the new token too. That is a reason to retry it, and not to sign out.
      return action({authorization: credentials()}).catch(again => {
        throw again.needsLogin && connection.servesKeys ? new Error(again.message) : again;
      });
    });
  } catch (error) {
    if (error.needsLogin) {
      events.dispatchEvent(new CustomEvent('login', {detail: used && `Sign in again (${error.message}).`}));
    }
    throw error;
  }
}
