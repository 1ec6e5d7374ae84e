/** From when on records are shown, as it stands in the address: '1h', 'today', or a time in ms. */
import { fieldTime, fieldValue, startOfDay } from '../words/time';

const HOUR_MS = 3_600_000;

export const CHOICES = [
  ['', 'All time'],
  ['1h', 'Last hour'],
  ['today', 'Today'],
  ['24h', 'Last 24 hours'],
  ['at', 'From…'],
] as const;

export function sinceMs(since: string | null, now: number): number | null {
  if (!since) return null;
  const hours = /^(\d+)h$/.exec(since);
  // A whole minute, as the page shows it.
  if (hours) return Math.floor((now - Number(hours[1]) * HOUR_MS) / 60_000) * 60_000;
  if (since === 'today') return startOfDay(now);
  return /^\d{1,14}$/.test(since) ? Number(since) : null;
}

export function SinceField({
  since,
  now,
  choose,
}: {
  since: string | null;
  now: number;
  choose: (since: string | null) => void;
}) {
  const exact = since !== null && /^\d{1,14}$/.test(since);
  return (
    <>
      <select
        aria-label="From"
        value={exact ? 'at' : (since ?? '')}
        onChange={(event) =>
          choose(event.currentTarget.value === 'at' ? String(sinceMs('1h', now)) : event.currentTarget.value || null)
        }
      >
        {CHOICES.map(([value, words]) => (
          <option key={value} value={value}>
            {words}
          </option>
        ))}
      </select>
      {exact && (
        <input
          type="datetime-local"
          aria-label="Start time"
          value={fieldValue(Number(since))}
          onChange={(event) => choose(String(fieldTime(event.currentTarget.value) ?? now))}
        />
      )}
    </>
  );
}
