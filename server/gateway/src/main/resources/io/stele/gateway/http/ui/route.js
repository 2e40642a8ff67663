// A view's URL, such as #keys?key=/a%ff&rev=7. It is all in the fragment, so no key reaches a proxy's log.

import {fromHex, hex, printable} from './bytes.js';
import {code, element} from './dom.js';

const encode = bytes => bytes.replace(/[^\w/.:@~-]/g, byte => `%${hex(byte)}`);
const decode = text => text.replace(/%([\da-f]{2})/gi, (_, digits) => fromHex(digits));

/** The view's name and its parameters, which are byte strings. */
export function currentRoute() {
  const [, view, query] = /^#?([^?]*)\??(.*)/.exec(location.hash);
  const parameters = [...query.matchAll(/(\w+)=([^&]*)/g)].map(([, name, value]) => [name, decode(value)]);
  return {...Object.fromEntries(parameters), view};
}

export function url({view, ...parameters}) {
  const query = Object.entries(parameters).filter(([, value]) => value != null)
    .map(([name, value]) => `${name}=${encode(String(value))}`).join('&');
  return `#${view}${query && '?'}${query}`;
}

/** A parameter as a BigInt, or 0n if it is absent. */
export function integer(route, name) {
  const text = route[name] ?? '0';
  if (!/^\d+$/.test(text) || BigInt(text) >= 2n ** 63n) {
    throw new Error(`The URL's "${name}" must be a whole number below 2^63, not "${printable(text, 40)}".`);
  }
  return BigInt(text);
}

export const leaseText = id => BigInt.asUintN(64, id).toString(16).padStart(16, '0');

export function parseLease(text) {
  if (!/^[\da-f]{1,16}$/i.test(text)) {
    throw new Error(`A lease ID has up to 16 hexadecimal digits, unlike "${printable(text, 40)}".`);
  }
  return BigInt.asIntN(64, BigInt(`0x${text}`));
}

export const link = (route, ...children) => element('a', {href: url(route)}, children);
export const choice = (isCurrent, route, ...children) =>
  element('a', {href: url(route), ariaCurrent: isCurrent ? 'true' : null}, children);
export const keyLink = key => link({view: 'keys', key}, code(printable(key, 120)));
export const leaseLink = id => link({view: 'leases', id: leaseText(id)}, code(leaseText(id)));
