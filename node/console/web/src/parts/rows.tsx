/** Tables: rows that are links, and long ones of which only the rows in sight are drawn. */
import type { ComponentChildren, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

/** A click anywhere in a row follows its first link; selecting text does not. */
export function Row({ open, children, ...rest }: { open?: boolean; children: ComponentChildren; id?: string }) {
  const follow = (event: MouseEvent) => {
    if ((event.target as Element).closest('a, button, input') || getSelection()?.toString()) return;
    (event.currentTarget as Element).querySelector('a')?.click();
  };
  return (
    <tr class={open ? 'row on' : 'row'} onClick={follow} {...rest}>
      {children}
    </tr>
  );
}

const SPARE = 6;

export interface Sight {
  body: RefObject<HTMLTableSectionElement | null>;
  from: number;
  to: number;
  /** The height of every row, in px. */
  height: number;
}

/** On a phone, names wrap. Up to this many rows are all drawn, each with its own height. */
const FEW = 200;

/** Which of `count` rows of one height lie in the window, with some more on both sides. */
export function useSight(count: number, minHeight: number): Sight {
  const body = useRef<HTMLTableSectionElement>(null);
  const all = innerWidth <= 760 && count <= FEW;
  const [height, setHeight] = useState(minHeight);
  // Longer lists need rows of one height, so all take that of the tallest.
  useLayoutEffect(() => {
    if (all || innerWidth > 760) return setHeight(minHeight);
    setHeight(Math.max(height, ...[...(body.current?.querySelectorAll<HTMLElement>('tr.row') ?? [])].map((row) => row.offsetHeight)));
  });
  const drawn = () => Math.ceil(innerHeight / height) + 3 * SPARE;
  const [range, setRange] = useState(() => ({ from: 0, to: drawn() }));
  const look = () => {
    if (!body.current) return;
    const top = body.current.getBoundingClientRect().top;
    const first = Math.max(0, Math.floor(-top / height) - SPARE);
    const from = Math.min(first - (first % SPARE), Math.max(0, count - 1));
    const to = from + drawn();
    setRange((old) => (old.from === from && old.to === to ? old : { from, to }));
  };
  useLayoutEffect(look, [count, height]);
  useEffect(() => {
    addEventListener('scroll', look, { passive: true });
    addEventListener('resize', look);
    return () => {
      removeEventListener('scroll', look);
      removeEventListener('resize', look);
    };
  }, [count, height]);
  return all ? { body, height, from: 0, to: count } : { body, height, from: range.from, to: Math.min(count, range.to) };
}

/** The rows in sight, between two empty ones that are as high as the rest. */
export function LongBody({ sight, count, row }: { sight: Sight; count: number; row: (i: number) => ComponentChildren }) {
  const { height } = sight;
  const rows = [];
  for (let i = sight.from; i < sight.to; i++) rows.push(row(i));
  return (
    <tbody ref={sight.body} style={{ '--row': `${height}px` }}>
      <Gap height={sight.from * height} />
      {rows}
      <Gap height={(count - sight.to) * height} />
    </tbody>
  );
}

const Gap = ({ height }: { height: number }) =>
  height > 0 ? (
    <tr class="gap" aria-hidden="true">
      <td style={{ height: `${height}px` }} />
    </tr>
  ) : null;
