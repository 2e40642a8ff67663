// Keys and values are byte strings: one character from 0 to 255 for each byte. They compare as the store sorts them.

const decoder = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});
const UTF8_CHARACTER_OR_BYTE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]|\\/g;
const INVISIBLE = /[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/u;

export const hex = byte => byte.charCodeAt(0).toString(16).padStart(2, '0');
export const fromHex = digits => String.fromCharCode(parseInt(digits, 16));
export const fromText = text => Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join('');
const escape = bytes => bytes.replace(/./gs, byte => `\\x${hex(byte)}`);

export const toArray = bytes => new Uint8Array(bytes.length).map((_, i) => bytes.charCodeAt(i));

/** Null unless the bytes are UTF-8. */
export function toText(bytes) {
  try {
    return decoder.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/** The start of the UTF-8 character that holds this byte. */
function characterStart(bytes, index) {
  const found = /[\xc2-\xf4][\x80-\xbf]{1,3}$/.exec(bytes.slice(Math.max(0, index - 3), index + 1));
  return found ? index + 1 - found[0].length : index;
}

/** Writes \xNN for what is invisible or not UTF-8, so that no two keys have the same text. */
export function printable(bytes, lengthMax = Infinity) {
  if (bytes.length > lengthMax) {
    const [head, tail] = [lengthMax / 2, bytes.length - lengthMax / 2].map(index => characterStart(bytes, index));
    if (head < tail) return `${printable(bytes.slice(0, head))}…${printable(bytes.slice(tail))}`;
  }
  return bytes.replace(UTF8_CHARACTER_OR_BYTE, found => {
    if (found === '\\') return '\\\\';
    const text = found.length > 1 ? toText(found) : null;
    return text === null || INVISIBLE.test(text) ? escape(found) : text;
  }).replace(/^ | $/g, escape);
}

/** The inverse of printable. */
export const parsePrintable = text =>
  fromText(text).replace(/\\(?:x([\da-fA-F]{2})|\\)/g, (_, digits) => digits ? fromHex(digits) : '\\');

/** Up to and including the last slash. */
export const directoryOf = key => key.slice(0, key.lastIndexOf('/') + 1);
export const parentOf = prefix => directoryOf(prefix.slice(0, -1));

/** Sorts after every byte string. */
export const END = '\u0100';

/** The first key after all those with the prefix. */
export function prefixEnd(prefix) {
  let last = prefix.length - 1;
  while (prefix[last] === '\xff') last--;
  return last < 0 ? END : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

export const compare = (a, b) => a < b ? -1 : a > b ? 1 : 0;
