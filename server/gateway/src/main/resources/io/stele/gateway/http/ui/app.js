// Shows the view that the URL names, or the sign-in form.

import {printable} from './bytes.js';
import {byId, describe, explain, fill} from './dom.js';
import {onKey} from './keyboard.js';
import {KeysView} from './keys.js';
import {LeasesView} from './leases.js';
import {RETRY_MS} from './live.js';
import {currentRoute} from './route.js';
import {connect, connection, events, forget, passwordUser, signIn, signOut, user} from './session.js';
import {StatusView, showHealth} from './status.js';

const VIEWS = {
  status: {View: StatusView, title: 'Status'},
  keys: {View: KeysView, title: 'Keys'},
  leases: {View: LeasesView, title: 'Leases'},
};

let view = null;
/** End the requests of the view, and of what is selected in it. */
let viewRequests = new AbortController();
let selectionRequests = new AbortController();

function stop() {
  viewRequests.abort();
  selectionRequests.abort();
  view = null;
}

function showOnly(id) {
  for (const main of document.querySelectorAll('main')) main.hidden = main.id !== id;
  fill('signed-in', user());
  byId('sign-out').hidden = !passwordUser();
  byId('sign-in').hidden = !user() || Boolean(passwordUser()) || !connection.acceptsPassword;
}

function open(name, route) {
  stop();
  showHealth('', '', []);
  fill('identity');
  for (const tab of byId('views').children) tab.ariaCurrent = tab.hash === `#${name}` ? 'page' : null;
  if (name !== 'status' && !connection.servesKeys) {
    showOnly(null);
    showHealth('warn', '', [connection.acceptsPassword
      ? 'The key browser needs the JSON API, which --enable-grpc-gateway=false has turned off.'
      : 'A metrics port serves no keys or leases. Open /ui on one of the client URLs instead.']);
    return;
  }
  showOnly(`${name}-view`);
  viewRequests = new AbortController();
  view = new VIEWS[name].View(route, viewRequests.signal);
}

function navigate() {
  const route = currentRoute();
  const name = Object.hasOwn(VIEWS, route.view) ? route.view : 'status';
  // A hidden tab gives up its watches: over HTTP/1.1, all tabs share six connections.
  if (document.hidden && name !== 'status') {
    stop();
  } else {
    if (!view?.covers?.(route)) open(name, route);
    selectionRequests.abort();
    selectionRequests = new AbortController();
    view?.select?.(route, selectionRequests.signal);
  }
  document.title = `${printable(route.key ?? route.prefix ?? route.id ?? '', 60) || VIEWS[name].title} · Stele`;
}

function showLogin(message) {
  stop();
  if (passwordUser()) byId('user').value = passwordUser();
  forget();
  for (const id of ['tree', 'detail', 'lease-list']) fill(id);
  byId('dashboard').hidden = true;
  showOnly(connection.acceptsPassword ? 'login' : null);
  const problem = connection.acceptsPassword
    ? message
    : 'Authentication is enabled, and this port accepts no passwords. Open /ui on one of the client URLs instead.';
  showHealth('warn', 'Sign-in required', problem ? [problem] : []);
  byId('certificate-hint').hidden = location.protocol !== 'https:' || Boolean(connection.certificateUser);
  byId('password').focus();
}

async function onLogin(event) {
  event.preventDefault();
  const password = byId('password').value;
  byId('password').value = '';
  // A second login would replace the token of the first, which nobody could then revoke.
  byId('login').inert = true;
  try {
    await signIn(byId('user').value, password).finally(() => byId('login').inert = false);
    navigate();
  } catch (error) {
    showLogin(explain(error));
  }
}

async function onSignOut() {
  stop();
  showOnly(null);
  byId('sign-out').hidden = true;
  showHealth('warn', 'Signing out', []);
  try {
    await signOut();
    location.reload();
  } catch (error) {
    showLogin(`This tab has forgotten your token, but could not revoke it (${describe(error)}). `
      + "The token may stay valid until it expires, or until the user's password changes.");
  }
}

async function start() {
  try {
    await connect();
  } catch (error) {
    showHealth('bad', 'Unavailable', [`Cannot reach this member (${describe(error)}); retrying.`]);
    setTimeout(start, RETRY_MS);
    return;
  }
  byId('views').hidden = !connection.acceptsPassword;
  byId('login').addEventListener('submit', onLogin);
  byId('sign-in').addEventListener('click', () => showLogin());
  byId('sign-out').addEventListener('click', onSignOut);
  events.addEventListener('login', event => view && showLogin(event.detail));
  addEventListener('hashchange', navigate);
  addEventListener('keydown', onKey);
  document.addEventListener('visibilitychange', () => byId('login').hidden && byId('status-view').hidden && navigate());
  navigate();
}

start();
