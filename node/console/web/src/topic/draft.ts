/** The record editor's model. It converts bytes to text and back without loss. */

export interface StoredPart {
  base64?: string;
  /** Why the node does not send the bytes. */
  locked?: string;
}

export interface StoredDraft {
  key: StoredPart;
  value: StoredPart;
  headers: { name: string; value: StoredPart }[];
}

export interface Part {
  text: string | null;
  hex?: boolean;
  /** The schema id in front of a JSON value, one character per byte. */
  prefix?: string;
  locked?: string;
  edited?: boolean;
}

export interface Header {
  name: string;
  value: Part;
  /** Its index in the original record, as long as it is unchanged. */
  keep?: number;
}

export interface Draft {
  key: Part;
  value: Part;
  headers: Header[];
}

export const EMPTY: Draft = { key: { text: null }, value: { text: '' }, headers: [] };

const SCHEMA_PREFIX = /^(\x00[^]{4}|\x01[^]{16})(?=\{)/;
const CONTROL = /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]/;

export function draftOf({ key, value, headers }: StoredDraft): Draft {
  return {
    key: partOf(key),
    value: partOf(value),
    headers: headers.map((header, keep) => ({ name: header.name, value: partOf(header.value), keep })),
  };
}

function partOf({ base64, locked }: StoredPart): Part {
  if (base64 === undefined) return { text: null, locked };
  const binary = atob(base64);
  const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
  const prefix = SCHEMA_PREFIX.exec(binary)?.[0] ?? '';
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes.subarray(prefix.length));
  if (!CONTROL.test(text) && prefix + utf8(text) === binary) return { text, prefix };
  return { text: Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' '), hex: true };
}

const utf8 = (text: string): string => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/** A textarea turns every line ending into `\n`. */
export const displayed = (text: string | null): string => (text ?? '').replace(/\r\n?/g, '\n');

/** Applies one change in a textarea. The line endings around the change are preserved. */
export function edit(part: Part, typed: string): Part {
  const units = part.text?.match(/\r\n|[^]/g) ?? [];
  const before = displayed(part.text);
  const common = Math.min(before.length, typed.length);
  let head = 0;
  while (head < common && before[head] === typed[head]) head++;
  let tail = 0;
  while (head + tail < common && before.at(-1 - tail) === typed.at(-1 - tail)) tail++;
  const changed = typed.slice(head, typed.length - tail);
  return { ...part, edited: true, text: units.slice(0, head).join('') + changed + units.slice(units.length - tail).join('') };
}

export const isValid = ({ hex, text }: Part): boolean => !hex || !text?.replace(/[\da-f]{2}|\s/gi, '');

/** The fields of a `send` request; null while some hex is incomplete. */
export function requestOf({ key, value, headers }: Draft): Record<string, unknown> | null {
  if (![key, value, ...headers.map((header) => header.value)].every(isValid)) return null;
  return {
    ...(key.edited && encoded('key', key)),
    ...(value.edited && encoded('value', value)),
    headers: headers.map(({ name, value, keep }) => (keep === undefined ? { name, ...encoded('value', value) } : { keep })),
  };
}

function encoded(name: string, { text, hex, prefix }: Part): Record<string, string | null> {
  if (text === null || (!hex && !prefix)) return { [name]: text };
  const binary = hex
    ? text.replace(/\s/g, '').replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)))
    : prefix + utf8(text);
  return { [`${name}_base64`]: btoa(binary) };
}
