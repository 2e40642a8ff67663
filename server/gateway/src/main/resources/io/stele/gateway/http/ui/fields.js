// A protobuf value as an indented tree of fields. The tree leaves out nothing and keeps the order, so a changed byte
// always changes a line. Its lines are short enough for a difference to show them whole.

import {hex, toArray, toText} from './bytes.js';
import {MAGIC, schemaOf} from './kubernetes.js';
import {DELIMITED, FIXED64, VARINT, fieldAt, isMessage, pairOf, unsigned} from './protobuf.js';

const LINES_MAX = 200_000;
/** Deeper messages are shown as strings or bytes. */
const DEPTH_MAX = 32;
const INDENT = '  ';
const SHORT_TEXT = /^[^\n]{0,80}$/;
/** Ends at a line's end, or else after a word, so that an insertion moves few of the later rows. */
const TEXT_ROW = /[^\n]{0,64}\n|[^\n]{1,64}$|[^\n]{1,63}[ ,]|[^\n]{1,64}/gu;
const BYTES_ROW = /.{1,16}/gs;
const MAP_KEY = /^[\w./-]{1,253}$/;
const ESCAPED = /(?! )[\\\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;
const ESCAPES = {'\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t'};

/** A view asks several times for the trees of a version and of the one before it. */
let recent = [];

const escape = found =>
  ESCAPES[found] ?? (found < '\x80' ? `\\x${hex(found)}` : `\\u{${found.codePointAt(0).toString(16)}}`);
const quote = text => `"${text.replace(ESCAPED, escape)}"`;
const bracket = bytes => `<${Array.from(bytes, hex).join(' ')}>`;

/** Many words are valid messages: "hi" is field 13 with the value 105. */
const isPlainText = bytes => !/[^\t\n\r -~\x80-\xff]/.test(bytes) && toText(bytes) !== null;

/** Within a message, a leading line feed is far more often the tag of field 1 than the start of a text. */
const seemsNested = bytes => isMessage(bytes) && (bytes[0] === '\n' || !isPlainText(bytes));

/** The wire format does not say whether a number is signed, or whether a fixed one is an integer. */
function printNumber(field) {
  const value = unsigned(field);
  if (field.wire === VARINT) return value < 2n ** 63n ? `${value}` : `${BigInt.asIntN(64, value)} (unsigned ${value})`;
  const view = new DataView(toArray(field.content).buffer);
  return field.wire === FIXED64
    ? `${value} (double ${view.getFloat64(0, true)})`
    : `${value} (float ${Number(view.getFloat32(0, true).toPrecision(7))})`;
}

class Tree {
  lines = [];

  get isTooLong() {
    return this.lines.length > LINES_MAX;
  }

  line(depth, text) {
    this.lines.push(INDENT.repeat(depth) + text);
  }

  message(depth, bytes, schema) {
    for (let offset = 0; offset < bytes.length && !this.isTooLong;) {
      const field = fieldAt(bytes, offset);
      if (field) this.#field(depth, field, schema[field.number]?.wire === field.wire ? schema[field.number] : {});
      else this.#string(depth, '(not decoded)', bytes.slice(offset));
      offset = field?.end ?? bytes.length;
    }
  }

  #field(depth, field, {name, schema, brief, isMap}) {
    const {number, wire, content, missing} = field;
    const label = `${name ?? number}${missing ? ` (cut off, ${missing} B missing)` : ''}`;
    const word = brief?.(field) || (wire !== DELIMITED && printNumber(field));
    const entry = isMap && pairOf(content, DELIMITED);
    if (word) {
      this.line(depth, `${label}: ${word}`);
    } else if (entry && MAP_KEY.test(entry[0].content)) {
      this.#string(depth, `${label}[${entry[0].content}]`, entry[1].content);
    } else if (name ? schema : depth < DEPTH_MAX && seemsNested(content)) {
      this.line(depth, `${label} {`);
      this.message(depth + 1, content, schema ?? {});
      this.line(depth, '}');
    } else {
      this.#string(depth, label, content);
    }
  }

  #string(depth, label, bytes) {
    const text = toText(bytes);
    const [source, row, print] = text === null ? [bytes, BYTES_ROW, bracket] : [text, TEXT_ROW, quote];
    if (text === null ? bytes.length <= 16 : SHORT_TEXT.test(text)) {
      this.line(depth, `${label}: ${print(source)}`);
      return;
    }
    this.line(depth, `${label}:`);
    for (const [piece] of source.matchAll(row)) {
      if (this.isTooLong) return;
      this.line(depth + 1, print(piece));
    }
  }
}

function printTree(value) {
  const tree = new Tree();
  if (value.startsWith(MAGIC)) {
    const envelope = value.slice(MAGIC.length);
    tree.line(0, '# Kubernetes');
    tree.message(0, envelope, schemaOf(envelope));
  } else {
    tree.message(0, value, {});
  }
  return tree.isTooLong ? null : tree.lines.join('\n');
}

/** Null if the tree has too many lines. */
export function fieldTree(value) {
  const entry = recent.find(known => known.value === value) ?? {value, tree: printTree(value)};
  recent = [entry, ...recent.filter(known => known !== entry)].slice(0, 2);
  return entry.tree;
}

export const seemsProtobuf = value => value.startsWith(MAGIC) || (isMessage(value) && !isPlainText(value));

/** Also a damaged message, and one that reads as text. */
export const mayBeProtobuf = value =>
  value.startsWith(MAGIC) || isMessage(value) || (fieldAt(value, 0) !== null && !isPlainText(value));

/** The fields that enclose a line of a tree, outermost first. */
export function pathOf(lines, index) {
  const path = [];
  for (let i = index - 1, indent = lines[index]?.search(/\S/); indent > 0; i--) {
    if (lines[i].startsWith(' '.repeat(indent))) continue;
    path.unshift(lines[i].slice(0, -1).trim());
    indent -= INDENT.length;
  }
  return path;
}
