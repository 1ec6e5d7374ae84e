/**
 * The fields of a JSON object as they stand in its text. `JSON.parse` would round large numbers, and a
 * list holds only the beginning of long values.
 */
export type Fields = Map<string, string>;

/** Null where the text is no object. A cut text gives the fields that are whole. */
export function fieldsOf(text: string): Fields | null {
  if (!/^\s*\{/.test(text)) return null;
  const fields: Fields = new Map();
  let i = text.indexOf('{') + 1;
  for (;;) {
    const name = /^[\s,]*("(?:[^"\\]|\\.)*")\s*:\s*/.exec(text.slice(i, i + 2000));
    if (!name) return fields;
    i += name[0].length;
    const end = endOfValue(text, i);
    if (end < 0) return fields;
    fields.set(unquoted(name[1]!), unquoted(text.slice(i, end).trim()));
    i = end;
  }
}

/** Where the value ends that begins here; -1 where the text ends first. */
function endOfValue(text: string, i: number): number {
  let depth = 0;
  for (; i < text.length; i++) {
    const c = text[i]!;
    if (c === '"') {
      for (i++; i < text.length && text[i] !== '"'; i++) if (text[i] === '\\') i++;
    } else if (c === '{' || c === '[') depth++;
    else if (depth === 0 && (c === ',' || c === '}')) return i;
    else if (c === '}' || c === ']') depth--;
  }
  return -1;
}

function unquoted(value: string): string {
  if (value[0] !== '"') return value.replace(/\s*\n\s*/g, ' ');
  try {
    return JSON.parse(value) as string;
  } catch {
    return value;
  }
}
