/** Times in UTC, or in the browser's zone after one click; the zone is always named. */
import { store } from '../store';

const ZONE = 'millrace-local-time';
export const localTime = store(localStorage.getItem(ZONE) === '1');

export function switchZone(): void {
  localTime.set(!localTime.get());
  localStorage.setItem(ZONE, localTime.get() ? '1' : '0');
}

const two = (n: number) => String(n).padStart(2, '0');

/** The same moment with the wanted zone's figures in its UTC fields. */
const shifted = (at: number) => new Date(localTime.get() ? at - new Date(at).getTimezoneOffset() * 60_000 : at);

export function zone(): string {
  if (!localTime.get()) return 'UTC';
  const minutes = -new Date().getTimezoneOffset();
  const hours = Math.trunc(Math.abs(minutes) / 60);
  return `UTC${minutes < 0 ? '−' : '+'}${hours}${minutes % 60 ? `:${two(Math.abs(minutes) % 60)}` : ''}`;
}

/** Producers may send any 64-bit number as a time. */
const LAST = Date.UTC(9999, 11, 31);
const iso = (at: number, from: number, to: number): string =>
  at >= 0 && at < LAST ? shifted(at).toISOString().slice(from, to) : '–';

export const clock = (at: number): string => iso(at, 11, 19);
export const minutes = (at: number): string => iso(at, 11, 16);
export const millis = (at: number): string => iso(at, 11, 23);

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

export function day(at: number): string {
  if (!(at >= 0 && at < LAST)) return 'no date';
  const date = shifted(at);
  return `${date.getUTCDate()} ${MONTHS[date.getUTCMonth()]}${sameYear(at) ? '' : ` ${date.getUTCFullYear()}`}`;
}

const sameYear = (at: number) => shifted(at).getUTCFullYear() === shifted(Date.now()).getUTCFullYear();
export const today = (at: number): boolean => iso(at, 0, 10) === iso(Date.now(), 0, 10);

export const startOfDay = (at: number): number => (localTime.get() ? new Date(at).setHours(0, 0, 0, 0) : at - (at % 86_400_000));

/** Hours and minutes of today, else the day, too. */
export const moment = (at: number): string => (today(at) ? minutes(at) : `${day(at)} ${minutes(at)}`);

export function duration(ms: number): string {
  const seconds = ms / 1000;
  if (seconds < 1) return '0 s';
  if (seconds < 90) return `${Math.round(seconds)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86_400)} days`;
}

/** The value of a field for a date and a time. */
export const fieldValue = (at: number): string => shifted(at).toISOString().slice(0, 16);

export function fieldTime(value: string): number | undefined {
  const at = Date.parse(localTime.get() ? value : `${value}Z`);
  return Number.isNaN(at) ? undefined : at;
}
