/** Which columns a list of records has: records of one shape show their fields, others their text. */
import type { RecordRow } from '../server/answers';
import { fieldsOf, type Fields } from '../words/fields';
import { plain } from '../words/plain';

export interface Column {
  /** '' is the whole value. */
  name: string;
  px: number;
  /** Whether all values are numbers. */
  number: boolean;
}

const CHARACTER_PX = 7.3;
const GAP_PX = 24;
const MOST_CHARACTERS = 32;
const LOOKED_AT = 50;

const known = new WeakMap<RecordRow, Fields | null>();

function fields(record: RecordRow): Fields | null {
  let found = known.get(record);
  if (found === undefined) {
    found = record.value.text && record.value.form !== 'text' && record.value.form !== 'hex' ? fieldsOf(record.value.text) : null;
    known.set(record, found);
  }
  return found;
}

/** Whether the record has any of these fields. If not, its whole value spans the columns. */
export const fitsColumns = (record: RecordRow, columns: Column[]): boolean =>
  columns.some((column) => column.name && fields(record)?.has(column.name));

export function cell(record: RecordRow, column: string): string {
  if (record.value.form === 'null') return column ? '' : 'null';
  if (!column && !record.value.text) return record.value.masked ? '(masked)' : '(empty)';
  const text = (column ? fields(record)?.get(column) : record.value.text?.replace(/\s*\n\s*/g, ' ')) ?? '';
  return plain(text.length > 400 ? text.slice(0, 400) : text);
}

/** As wide as what stands in it. */
export function widthOf(values: string[], title: string): number {
  const longest = Math.max(title.length, ...values.map((value) => value.length));
  return Math.ceil(Math.min(MOST_CHARACTERS, longest) * CHARACTER_PX) + GAP_PX;
}

/** @param room px that all columns may take together */
export function columnsOf(records: RecordRow[], room: number): Column[] {
  const whole: Column[] = [{ name: '', px: 0, number: false }];
  const first = records.slice(0, LOOKED_AT);
  const shapes = new Map<string, number>();
  for (const record of first) for (const name of fields(record)?.keys() ?? []) shapes.set(name, (shapes.get(name) ?? 0) + 1);
  // Where most records have a field, it is worth a column.
  const names = [...shapes].filter(([, times]) => times >= first.length * 0.8).map(([name]) => name);
  if (!names.length) return whole;
  const columns: Column[] = [];
  for (const name of names) {
    const values = first.map((record) => cell(record, name));
    const px = widthOf(values, name);
    room -= px;
    if (room < 0 && columns.length) break;
    columns.push({ name, px, number: values.every((value) => /^(-?\d[\d.eE+-]*)?$/.test(value)) });
  }
  // One field of many says less than the beginning of them all.
  return columns.length === 1 && names.length > 1 ? whole : columns;
}
