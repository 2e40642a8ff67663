// Sends requests as the signed-in user. The tab stores its token. The password stays in memory, to renew that token.

import {fromText} from './bytes.js';
import {request, withLeader, withTimeout} from './request.js';

let password = null;
let renewal = null;

/** What /ui/session says about this port and the browser's certificate. */
export const connection = {};

/** Dispatches "login", with a message as its detail, when the user has to sign in. */
export const events = new EventTarget();

export const passwordUser = () => sessionStorage.getItem('user');
export const user = () => passwordUser() ?? connection.certificateUser;

export async function connect() {
  Object.assign(connection, await (await request('/ui/session', {signal: withTimeout()})).json());
}

function credentials() {
  // Without the JSON API the page gets no token, but /ui/data takes a password.
  return sessionStorage.getItem('token') ?? (password && `Basic ${btoa(fromText(`${user()}:${password}`))}`);
}

export async function signIn(name, secret) {
  if (connection.servesKeys) {
    const body = JSON.stringify({name, password: secret});
    const response = await withLeader(headers =>
      request('/v3/auth/authenticate', {method: 'POST', headers, body, signal: withTimeout()}));
    sessionStorage.setItem('token', (await response.json()).token);
  }
  sessionStorage.setItem('user', name);
  password = secret;
}

/** For credentials that the member has refused. */
export function forget() {
  sessionStorage.removeItem('token');
  sessionStorage.removeItem('user');
  password = null;
}

/** Forgets the user, and has the cluster revoke the token. Throws if the token may still be valid. */
export async function signOut() {
  await Promise.allSettled([renewal]);
  const token = sessionStorage.getItem('token');
  forget();
  if (token === null) return;
  try {
    // With keepalive, the request outlives the tab.
    const headers = {authorization: token};
    await request('/ui/session', {method: 'DELETE', headers, keepalive: true, signal: withTimeout()});
  } catch (error) {
    if (!error.needsLogin) throw error; // otherwise the token has ended before
  }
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
