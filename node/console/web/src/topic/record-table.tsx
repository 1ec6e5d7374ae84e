import { cell, fitsColumns, widthOf, type Column } from './columns';
import { LongBody, Row, useSight } from '../parts/rows';
import { here, withQuery } from '../route';
import type { RecordRow } from '../server/answers';
import { digits } from '../words/numbers';
import { plain } from '../words/plain';
import { clock, day, millis, today, zone } from '../words/time';

const ROW_PX = 31;

interface Shown {
  rows: RecordRow[];
  columns: Column[];
  open: string | null;
  q: string | null;
}

export function RecordTable({ rows, columns, open, q }: Shown) {
  const sight = useSight(rows.length, ROW_PX);
  const days = rows.length > 0 && !(today(rows[0]!.time) && today(rows.at(-1)!.time));
  const words = wordsOf(q);
  // Opening a record pauses a live tail.
  const follow = here().query.has('follow') ? 'paused' : null;
  return (
    <table class="long records">
      <colgroup>
        <col class={days ? 'day' : 'time'} />
        <col class="partition wide-only" />
        <col class="offset wide-only" />
        <col class="key" style={{ width: `${keyWidth(rows)}px` }} />
        {columns.map((column, i) => (
          <col key={column.name} style={{ width: column.px && i < columns.length - 1 ? `${column.px}px` : 'auto' }} />
        ))}
      </colgroup>
      <thead>
        <tr>
          <th>Time, {zone()}</th>
          <th class="n wide-only">Partition</th>
          <th class="n wide-only">Offset</th>
          <th>Key</th>
          {columns.map((column, i) => (
            <th key={column.name} class={align(columns, i)}>
              {column.name ? plain(column.name) : 'Value'}
            </th>
          ))}
        </tr>
      </thead>
      <LongBody
        sight={sight}
        count={rows.length}
        row={(i) => {
          const row = rows[i]!;
          const at = `${row.partition}.${row.offset}`;
          return (
            <Row key={at} open={at === open}>
              <td class="mono">
                <a href={withQuery({ at, follow })} title={`Partition ${row.partition}, offset ${row.offset}`}>
                  {days && `${day(row.time)} `}
                  {clock(row.time)}
                  <span class="wide-only">{millis(row.time).slice(8)}</span>
                </a>
              </td>
              <td class="n wide-only">{row.partition}</td>
              <td class="n wide-only">{digits(row.offset)}</td>
              <td class="mono name-cell">
                <Marked text={row.key.form === 'null' ? '–' : plain(row.key.text ?? (row.key.masked ? '••••' : ''))} words={words} />
              </td>
              {fitsColumns(row, columns) ? (
                columns.map((column, c) => (
                  <td key={column.name} class={`mono ${align(columns, c)}`}>
                    <Marked text={cell(row, column.name)} words={words} />
                  </td>
                ))
              ) : (
                <td class="mono" colSpan={columns.length}>
                  <Marked text={cell(row, '')} words={words} />
                </td>
              )}
            </Row>
          );
        }}
      />
    </table>
  );
}

/** A long key wraps where a phone has no room for it. */
function keyWidth(rows: RecordRow[]): number {
  const keys = rows.slice(0, 50).map((row) => row.key.text ?? '');
  return Math.min(widthOf(keys, 'Key'), innerWidth <= 760 ? 96 : 260);
}

/** The last column has the rest of the width: a number there stays beside the others. */
const align = (columns: Column[], i: number) => (columns[i]!.number && i < columns.length - 1 ? 'n' : '');

/** The plain words of a search, and what its fields ask for. */
function wordsOf(q: string | null): RegExp | null {
  const words = (q ?? '')
    .replace(/\s*([<>=!~]+)\s*/g, '$1')
    .split(/[\s()]+/)
    .map((word) => word.replace(/^(key:|h:[^=]*=|[\w.]+=)/, ''))
    .filter((word) => word.length > 1 && !/^[po]:|^(OR|AND)$|[<>~]/.test(word))
    .map((word) => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return words.length ? new RegExp(`(${words.join('|')})`, 'gi') : null;
}

function Marked({ text, words }: { text: string; words: RegExp | null }) {
  if (!words) return <>{text}</>;
  return <>{text.split(words).map((part, i) => (i % 2 ? <mark key={i}>{part}</mark> : part))}</>;
}
