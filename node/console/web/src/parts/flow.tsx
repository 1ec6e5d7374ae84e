/** The last hour of a cluster, a topic or a group: what comes in above the line, what goes out below. */
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Flow as Hour } from '../server/answers';
import { bytes, count } from '../words/numbers';
import { localTime, minutes } from '../words/time';

const CHARACTER_PX = 6.5;
const HALF_LABEL = 18;
const HEIGHT = 132;

export interface FlowProps {
  flow: Hour;
  above: string;
  below: string;
  /** Whether the lower half is a state (records behind), not a rate. */
  state?: boolean;
  /** The present value of the lower half, which is newer than the chart's last step. */
  current?: string;
}

const known = (values: ArrayLike<number | null | undefined>) => Array.from(values).filter((value) => value != null).length;

export function Flow(props: FlowProps) {
  return known(props.flow.in) > 0 ? <Plot {...props} /> : <p class="soft">There is no data for the chart yet.</p>;
}

function Plot({ flow, above, below, state = false, current }: FlowProps) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [at, setAt] = useState<number | null>(null);
  // The plot is created once, and reads the current labels on every redraw.
  const labels = useRef<string[]>([]);
  const [top, bottom] = limits(flow, state);
  labels.current = [said(bottom, flow.unit, !state), '0', said(top, flow.unit, true)];

  useEffect(() => {
    const element = box.current!;
    const text = { stroke: () => getComputedStyle(element).color, font: `11px ${getComputedStyle(element).fontFamily}` };
    const swatch = (name: string) => () => getComputedStyle(element.parentElement!.querySelector(name)!).backgroundColor;
    const area = (name: string): uPlot.Series => ({
      scale: 'y',
      fill: swatch(name),
      stroke: swatch('.swatch.in'),
      width: 1,
      fillTo: 0,
      // A single value has no area.
      points: { show: (u, series) => known(u.data[series]!) === 1, fill: swatch(name) },
    });
    plot.current = new uPlot(
      {
        width: element.clientWidth,
        height: HEIGHT,
        padding: [8, 0, 0, 0],
        legend: { show: false },
        cursor: { y: false, points: { show: false }, drag: { x: false, y: false, setScale: false } },
        scales: { x: { time: true }, y: { range: [-1, 1] } },
        axes: [
          {
            ...text,
            size: 20,
            gap: 6,
            space: 96,
            grid: { show: false },
            ticks: { show: false },
            values: (u, splits) => splits.map((second) => (isCutOff(u, second) ? '' : minutes(second * 1000))),
          },
          {
            ...text,
            size: () => 12 + CHARACTER_PX * Math.max(...labels.current.map((label) => label.length)),
            splits: [-1, 0, 1],
            values: () => labels.current,
            grid: { stroke: '#8884', width: 1 },
            ticks: { show: false },
          },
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
  const lower = at === null && current !== undefined ? current : value(flow.out, !state);
  return (
    <figure
      class="flow"
      role="img"
      aria-label={`Last hour. ${above} ${value(flow.in, true)}, ${below} ${lower}.`}
    >
      <figcaption>
        <span>
          <i class="swatch in" />
          {above} <b>{value(flow.in, true)}</b>
        </span>
        <span>
          <i class="swatch out" />
          {below} <b>{lower}</b>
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
  if (value === null || value === undefined) return 'unknown';
  return (unit === 'bytes' ? bytes(value).join(' ') : `${count(value)} ${value === 1 ? 'record' : 'records'}`) + (rate ? '/s' : '');
}

function lastKnown(flow: Hour): number {
  for (let i = flow.in.length - 1; i > 0; i--) if (flow.in[i] != null || flow.out[i] != null) return i;
  return 0;
}

/** The next 1, 2 or 5 times a power of ten. */
function roundUp(values: (number | null)[]): number {
  const max = Math.max(1, ...values.map((value) => value ?? 0));
  const power = 10 ** Math.floor(Math.log10(max));
  return power * ([1, 2, 5].find((step) => step * power >= max) ?? 10);
}

/** The values at the top and bottom of the axis. Two rates share one scale. */
function limits(flow: Hour, state: boolean): [number, number] {
  const shared = roundUp([...flow.in, ...flow.out]);
  return state ? [roundUp(flow.in), roundUp(flow.out)] : [shared, shared];
}

function scaled(flow: Hour, state: boolean): uPlot.AlignedData {
  const [top, bottom] = limits(flow, state);
  const part = (values: (number | null)[], by: number) => values.map((v) => (v === null ? null : v / by));
  return [
    flow.in.map((_, i) => (flow.from + i * flow.stepMs) / 1000),
    part(flow.in, top),
    part(flow.out, -bottom),
  ];
}
