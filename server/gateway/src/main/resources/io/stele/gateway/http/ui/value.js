// A value as text, formatted JSON, protobuf fields or hex. A long one is shown in parts.

import {fromText, hex, printable, toArray, toText} from './bytes.js';
import {element, muted, note, pager} from './dom.js';
import {fieldTree, mayBeProtobuf, seemsProtobuf} from './fields.js';
import {encryptionOf} from './kubernetes.js';
import {choice, integer, link} from './route.js';

/** Longer values are neither formatted nor compared. */
export const FORMATTED_BYTES_MAX = 4 * 1024 * 1024;
export const HEX_ROW_BYTES = 16;

const FORMATS = {text: 'Text', json: 'JSON', protobuf: 'Protobuf', hex: 'Hex'};
const PART_CHARACTERS = 64 * 1024;
const PART_HEX_BYTES = 8 * 1024;
const INDENT_MAX = 20;
const CONTROL = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\ufeff]/gu;

let lastDownload = '';

function isJson(value) {
  if (value.length > FORMATTED_BYTES_MAX) return false;
  try {
    JSON.parse(toText(value) ?? '');
    return true;
  } catch {
    return false;
  }
}

/** Changes only white space. JSON.stringify would round long numbers, reorder names and drop repeated ones. */
function indent(json) {
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, INDENT_MAX))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|\s+/g, token => {
    switch (token) {
      case '{': case '[': depth++; return token + newLine();
      case '}': case ']': depth--; return newLine() + token;
      case ',': return token + newLine();
      case ':': return ': ';
      default: return token[0] === '"' ? token : token.replace(/\s/g, '');
    }
  });
}

/** The wanted format if it can show all of the values, or else the best one that can. */
export function formatOf(wanted, ...values) {
  if (wanted === 'text' || wanted === 'hex') return wanted;
  const isProtobuf = wanted === 'protobuf' ? mayBeProtobuf : seemsProtobuf;
  if (values.every(value => value.length <= FORMATTED_BYTES_MAX && isProtobuf(value) && fieldTree(value))) {
    return 'protobuf';
  }
  if (values.every(value => (wanted === 'json' || /^\s*[{[]/.test(value)) && isJson(value))) return 'json';
  return values.every(value => !value.includes('\0') && toText(value) !== null) ? 'text' : 'hex';
}

export const showControls = text => text.replace(CONTROL, control => printable(fromText(control)));

export function hexRow(row) {
  return `${Array.from(row, hex).join(' ').padEnd(3 * HEX_ROW_BYTES)} ${row.replace(/[^ -~]/g, '.')}`;
}

export const hexRows = value => value.match(new RegExp(`.{1,${HEX_ROW_BYTES}}`, 'gs')) ?? [];
export const hexOffset = offset => offset.toString(16).padStart(6, '0');

/** Returns a `source` to cut or compare, and a function to `print` a piece of it. */
export function decode(value, format) {
  if (format === 'protobuf') return {source: fieldTree(value), print: piece => piece};
  const text = toText(value);
  if (text === null) return {source: value, print: piece => piece.split('\n').map(line => printable(line)).join('\n')};
  return {source: format === 'json' ? indent(text) : text, print: showControls};
}

/** Like slice, but never between the halves of a surrogate pair. */
export function sliceText(text, start, end = text.length) {
  const align = index => /[\udc00-\udfff]/.test(text[index] ?? '') ? index - 1 : index;
  return text.slice(align(start), align(end));
}

/** Valid until the next call. Its type keeps the browser from running the value as a page. */
export function downloadUrl(value) {
  URL.revokeObjectURL(lastDownload);
  lastDownload = URL.createObjectURL(new Blob([toArray(value)], {type: 'application/octet-stream'}));
  return lastDownload;
}

const hexDump = (piece, start) =>
  hexRows(piece).map((row, i) => `${hexOffset(start + i * HEX_ROW_BYTES)}  ${hexRow(row)}`).join('\n');

export function renderValue(value, route, download) {
  const format = formatOf(route.as, value);
  const {source, print} = format === 'hex' ? {source: value, print: hexDump} : decode(value, format);
  const length = format === 'hex' ? PART_HEX_BYTES : PART_CHARACTERS;
  const parts = Math.ceil(source.length / length);
  const part = Math.max(1, Math.min(Number(integer(route, 'part')), parts));
  const start = (part - 1) * length;
  const partLink = (to, text) => to !== part && to >= 1 && to <= parts && link({...route, part: to}, text);
  const tabs = Object.entries(FORMATS).filter(([as]) => formatOf(as, value) === as)
    .map(([as, name]) => choice(as === format, {...route, as, part: null}, name));
  return [
    element('h3', {}, 'Value',
      element('span', {className: 'tabs'}, tabs), element('a', {href: download, download: 'value.bin'}, 'Download')),
    encryptionOf(value) && note(`kube-apiserver has encrypted this value with ${encryptionOf(value)}.`),
    value === ''
      ? note('The value is empty.')
      : element('pre', {id: 'value', className: format, tabIndex: 0, ariaLabel: `Value, part ${part}`},
        print(sliceText(source, start, start + length), start)),
    parts > 1 && pager(muted(`Part ${part} of ${parts}`), partLink(1, 'First part'),
      partLink(part - 1, 'Previous part'), partLink(part + 1, 'Next part'), partLink(parts, 'Last part')),
  ];
}
