/** The last hour of a cluster, a topic or a group: what comes in above the line, what goes out below. */
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Flow as Hour } from '../server/answers';
import { bytes, count } from '../words/numbers';
import { localTime, minutes } from '../words/time';
import { useStore } from '../store';

const HALF_LABEL = 18;
const HEIGHT = 104;

export interface FlowProps {
  flow: Hour;
  above: string;
  below: string;
  /** Whether the lower half is a state (records behind), not a rate. */
  state?: boolean;
}

/** A node that has just started knows no hour yet. */
export function Flow(props: FlowProps) {
  const known = props.flow.in.filter((value) => value !== null).length;
  return known > 1 ? <Plot {...props} /> : <p class="soft">The flow of the last hour shows here in two minutes.</p>;
}

function Plot({ flow, above, below, state = false }: FlowProps) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [at, setAt] = useState<number | null>(null);
  useStore(localTime);

  useEffect(() => {
    const element = box.current!;
    const swatch = (name: string) => () => getComputedStyle(element.parentElement!.querySelector(name)!).backgroundColor;
    const area = (name: string): uPlot.Series => ({
      scale: 'y',
      fill: swatch(name),
      stroke: swatch('.swatch.in'),
      width: 1,
      fillTo: 0,
      points: { show: false },
    });
    plot.current = new uPlot(
      {
        width: element.clientWidth,
        height: HEIGHT,
        padding: [2, 0, 0, 0],
        legend: { show: false },
        cursor: { y: false, points: { show: false }, drag: { x: false, y: false, setScale: false } },
        scales: { x: { time: true }, y: { range: (_, low, high) => [Math.min(low, -0.001), Math.max(high, 0.001)] } },
        axes: [
          {
            stroke: () => getComputedStyle(element).color,
            font: `11px ${getComputedStyle(element).fontFamily}`,
            size: 20,
            gap: 2,
            space: 96,
            grid: { show: false },
            ticks: { show: false },
            values: (u, splits) => splits.map((second) => (isCutOff(u, second) ? '' : minutes(second * 1000))),
          },
          { show: false },
        ],
        series: [{}, area('.swatch.in'), area('.swatch.out')],
        hooks: { setCursor: [(u) => setAt(u.cursor.left! >= 0 ? (u.cursor.idx ?? null) : null)] },
      },
      scaled(flow, state),
      element,
    );
    const wide = new ResizeObserver(() => plot.current?.setSize({ width: element.clientWidth, height: HEIGHT }));
    wide.observe(element);
    const dark = matchMedia('(prefers-color-scheme: dark)');
    const redraw = () => plot.current?.redraw(false);
    dark.addEventListener('change', redraw);
    addEventListener('themechange', redraw);
    return () => {
      wide.disconnect();
      dark.removeEventListener('change', redraw);
      removeEventListener('themechange', redraw);
      plot.current?.destroy();
    };
  }, []);

  useEffect(() => plot.current?.setData(scaled(flow, state)), [flow, state, localTime.get()]);

  const shown = at ?? lastKnown(flow);
  const value = (series: (number | null)[], rate: boolean) => said(series[shown], flow.unit, rate);
  return (
    <figure
      class="flow"
      role="img"
      aria-label={`Last hour. ${above} ${value(flow.in, true)}, ${below} ${value(flow.out, !state)}.`}
    >
      <figcaption>
        <span>
          <i class="swatch in" />
          {above} <b>{value(flow.in, true)}</b>
        </span>
        <span>
          <i class="swatch out" />
          {below} <b>{value(flow.out, !state)}</b>
        </span>
        {at !== null && <span>at {minutes(flow.from + at * flow.stepMs)}</span>}
      </figcaption>
      <div ref={box} />
    </figure>
  );
}

/** Whether the label of this time would reach over an edge. */
function isCutOff(plot: uPlot, second: number): boolean {
  const { min, max } = plot.scales.x!;
  return (Math.min(second - min!, max! - second) / (max! - min!)) * plot.width < HALF_LABEL;
}

function said(value: number | null | undefined, unit: Hour['unit'], rate: boolean): string {
  if (value === null || value === undefined) return 'not known';
  return (unit === 'bytes' ? bytes(value).join(' ') : `${count(value)} records`) + (rate ? '/s' : '');
}

function lastKnown(flow: Hour): number {
  for (let i = flow.in.length - 1; i > 0; i--) if (flow.in[i] != null || flow.out[i] != null) return i;
  return 0;
}

/** Rates share one measure; a state beside a rate has its own half. */
function scaled(flow: Hour, state: boolean): uPlot.AlignedData {
  const top = Math.max(0, ...flow.in.map((v) => v ?? 0));
  const bottom = Math.max(0, ...flow.out.map((v) => v ?? 0));
  const whole = state ? 0 : top + bottom || 1;
  const part = (values: (number | null)[], by: number) => values.map((v) => (v === null ? null : v / by));
  return [
    flow.in.map((_, i) => (flow.from + i * flow.stepMs) / 1000),
    part(flow.in, whole || top || 1),
    part(flow.out, -(whole || bottom || 1)),
  ];
}
