/** A link's RPO, as text and over the last hour. */
import { digits } from '../words/numbers';
import { clock, duration } from '../words/time';

/** The highest RPO of one interval. */
export interface RpoSample {
  fromMs: number;
  toMs: number;
  rpoMs: number;
}

const MIN_SPAN_MS = 300_000;

export const rpo = (ms?: number) => (ms === undefined ? 'unknown' : ms < 2000 ? `${digits(ms)} ms` : duration(ms));
export const lag = (records?: number) => (records === undefined ? 'unknown' : digits(records));

export function RpoChart({ samples }: { samples: RpoSample[] }) {
  if (!samples.length) return null;
  const now = Math.max(Date.now(), samples[samples.length - 1]!.toMs);
  const highest = Math.max(...samples.map((sample) => sample.rpoMs));
  const top = Math.max(10_000, highest);
  const from = Math.min(samples[0]!.fromMs, now - MIN_SPAN_MS);
  const percent = (ms: number) => (100 * ms) / (now - from);
  return (
    <figure class="flow rpo" role="img" aria-label={`The highest RPO since ${clock(from)} was ${rpo(highest)}.`}>
      <figcaption>
        <span>
          <i class="swatch in" />
          RPO, highest <b>{rpo(highest)}</b>
        </span>
        <span>Rounded up to seconds. Empty intervals are unknown.</span>
      </figcaption>
      <small>{rpo(top)}</small>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none">
        {samples.map(({ fromMs, toMs, rpoMs }) => {
          const height = Math.max(2, (100 * rpoMs) / top);
          return (
            <rect key={fromMs} x={percent(fromMs - from)} width={percent(toMs - fromMs)} y={100 - height} height={height}>
              <title>{`${clock(fromMs)}: ${rpo(rpoMs)}`}</title>
            </rect>
          );
        })}
      </svg>
      <div>
        <small>{clock(from)}</small>
        <small>now</small>
      </div>
    </figure>
  );
}
