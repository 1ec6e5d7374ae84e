/** Numbers as people read them. Offsets are strings: JavaScript would round the large ones. */

const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const TENTHS = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 });

export const count = (n: number | undefined): string =>
  n === undefined ? '–' : n > 0 && n < 10 ? TENTHS.format(n) : WHOLE.format(n);

/** Digits in groups of three, none of them changed. */
export const digits = (number: string | number | undefined): string =>
  number === undefined ? '–' : String(number).replace(/\B(?=(\d{3})+$)/g, ',');

export const many = (n: number | string, what: string, plural = `${what}s`): string =>
  `${typeof n === 'number' ? WHOLE.format(n) : digits(n)} ${String(n) === '1' ? what : plural}`;

/** A size and its unit, in powers of 1000 as disks are sold. */
export function bytes(size: number): [string, string] {
  const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];
  let i = 0;
  while (size >= 999.5 && i < units.length - 1) {
    size /= 1000;
    i++;
  }
  return [size < 9.95 && i > 0 ? size.toFixed(1) : WHOLE.format(size), units[i]!];
}

export const size = (n: number | undefined): string => (n === undefined ? '–' : bytes(n).join(' '));

export const percent = (share: number): string => `${share < 0.1 ? TENTHS.format(share * 100) : WHOLE.format(share * 100)} %`;

export const latency = (ms: number | undefined): string =>
  ms === undefined ? '–' : `${ms < 1 ? ms.toFixed(2) : count(ms)} ms`;
