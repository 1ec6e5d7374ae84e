/** Trouble has a shape, a word and a colour; what is well has none. */
import type { ComponentChildren } from 'preact';
import type { Level } from '../server/answers';

const SHAPES = {
  warn: <path d="M6 1.5 11 10.5H1z" fill="none" stroke="currentColor" stroke-width="1.6" />,
  bad: <path d="M0 0h12v12H0z" fill="currentColor" />,
};

/** @param word read aloud where no text stands beside the shape */
export function Mark({ level, word }: { level: Level; word?: string }) {
  if (level === 'ok') return null;
  return (
    <svg
      class={`mark ${level}`}
      viewBox="0 0 12 12"
      role={word ? 'img' : undefined}
      aria-label={word}
      aria-hidden={word ? undefined : true}
    >
      {SHAPES[level]}
    </svg>
  );
}

export function Say({ level, children }: { level: Level; children: ComponentChildren }) {
  return (
    <span class={`say ${level}`}>
      <Mark level={level} />
      {children}
    </span>
  );
}

/** @param share 0 to 1 */
export function Bar({ share, even }: { share: number; even?: number }) {
  const width = (part: number) => `${Math.min(100, Math.max(0, part * 100)).toFixed(1)}%`;
  return (
    <span class="bar" aria-hidden="true">
      <i style={{ width: width(share) }} />
      {even !== undefined && <b style={{ left: width(even) }} />}
    </span>
  );
}

/** A size with its unit in a column of its own. */
export function Units({ of }: { of: [string, string] | undefined }) {
  return of ? (
    <>
      {of[0]}
      <span class="unit">{of[1]}</span>
    </>
  ) : (
    <>
      –<span class="unit" />
    </>
  );
}
