// Reads protobuf's wire format from a byte string. It accepts a number only in its shortest encoding, which is the one
// that protobuf's libraries write, so different bytes never have the same fields.

export const [VARINT, FIXED64, DELIMITED, FIXED32] = [0, 1, 2, 5];

const FIXED_BYTES = {[FIXED64]: 8, [FIXED32]: 4};
const VARINT_BYTES_MAX = 10;
const TAG_MAX = 2 ** 32 - 1;
const LENGTH_MAX = 2 ** 31 - 1;

/** Null unless a varint of up to 64 bits starts there. Its `value` is rounded beyond 53 bits. */
function varintAt(bytes, start) {
  for (let i = 0, value = 0; i < VARINT_BYTES_MAX && start + i < bytes.length; i++) {
    const byte = bytes.charCodeAt(start + i);
    if ((i > 0 && byte === 0) || (i === VARINT_BYTES_MAX - 1 && byte > 1)) return null;
    value += (byte & 0x7f) * 128 ** i;
    if (byte < 0x80) return {value, end: start + i + 1};
  }
  return null;
}

/** Null unless a field starts there. Of a delimited field that is cut off, `missing` bytes are not in its `content`. */
export function fieldAt(bytes, offset) {
  const tag = varintAt(bytes, offset);
  if (!tag || tag.value < 8 || tag.value > TAG_MAX) return null;
  const [number, wire] = [tag.value >>> 3, tag.value & 7];
  const field = (start, end) =>
    ({number, wire, content: bytes.slice(start, end), end, missing: Math.max(0, end - bytes.length)});
  if (wire in FIXED_BYTES) {
    const fixed = field(tag.end, tag.end + FIXED_BYTES[wire]);
    return fixed.missing ? null : fixed;
  }
  const next = varintAt(bytes, tag.end);
  if (next && wire === VARINT) return field(tag.end, next.end);
  return next && wire === DELIMITED && next.value <= LENGTH_MAX ? field(next.end, next.end + next.value) : null;
}

/** Whether the bytes are one or more whole fields. */
export function isMessage(bytes) {
  let field = fieldAt(bytes, 0);
  while (field && field.end < bytes.length) field = fieldAt(bytes, field.end);
  return field?.end === bytes.length;
}

/** Null unless the message is exactly its fields 1 and 2, both of this wire type. */
export function pairOf(bytes, wire) {
  const first = fieldAt(bytes, 0);
  const pair = [first, first && fieldAt(bytes, first.end)];
  const isPair = pair.every((field, i) => field?.number === i + 1 && field.wire === wire);
  return isPair && pair[1].end === bytes.length ? pair : null;
}

/** The exact number in a field that is not delimited. */
export function unsigned({wire, content}) {
  const base = wire === VARINT ? 128n : 256n;
  return [...content].reduceRight((sum, byte) => sum * base + BigInt(byte.charCodeAt(0)) % base, 0n);
}
