import { useEffect, useRef } from 'react';
import uPlot from 'uplot';
import { localTime } from '../format';
import { language, theme } from '../preferences';

export interface Series {
  readonly label: string;
  readonly values: readonly (number | null)[];
}

interface ChartProps {
  readonly timesMs: readonly number[];
  readonly series: readonly Series[];
  readonly format: (value: number | null | undefined) => string;
}

const COLORS = ['#5472e4', '#0d9488'];
const HEIGHT = 190;
const MIN_SPAN_S = 120;
const FONT = '11px Inter, system-ui, sans-serif';
const clockOf = (seconds: number): string => localTime(seconds * 1000).slice(11);

function optionsOf(element: HTMLElement, { series, format }: ChartProps): uPlot.Options {
  const { color: stroke, borderTopColor } = getComputedStyle(element);
  const axis = { stroke, font: FONT, ticks: { show: false } };
  const compact = new Intl.NumberFormat(language.value, { notation: 'compact' });
  const latest = (at: number) => (plot: uPlot, value: number | null, _: number, index: number | null) =>
    format(index === null ? plot.data[at + 1]?.at(-1) : value);
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [8, 24, 0, 0],
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: {
        // For a single sample, uPlot proposes a maximum far in the future.
        range: ({ data: [times] }, min, max) => {
          const last = times[times.length - 1] ?? max;
          return [Math.min(min, last - MIN_SPAN_S), last];
        },
      },
      y: { range: (_, __, max) => [0, Math.max(1, (max ?? 0) * 1.15)] },
    },
    axes: [
      { ...axis, size: 28, space: 80, grid: { show: false }, values: (_, ticks) => ticks.map(clockOf) },
      {
        ...axis,
        size: 44,
        grid: { stroke: borderTopColor, width: 1 },
        values: (_, ticks) => ticks.map((tick) => compact.format(tick)),
      },
    ],
    series: [
      { class: 'time', label: '', value: (_, seconds) => (seconds === null ? '' : clockOf(seconds)) },
      ...series.map(({ label }, at) => ({
        label,
        value: latest(at),
        width: 2,
        points: { show: false },
        stroke: COLORS[at],
        fill: `${COLORS[at]}1f`,
      })),
    ],
  };
}

/** A line chart over time. Its legend shows the latest values, or those under the pointer. */
export function Chart(props: ChartProps) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const data = [props.timesMs.map((ms) => ms / 1000), ...props.series.map(({ values }) => values)] as uPlot.AlignedData;
  // A canvas does not follow the style sheet, so a new theme needs a new plot.
  useEffect(() => {
    const element = container.current as HTMLDivElement;
    const created = new uPlot(optionsOf(element, props), data, element);
    plot.current = created;
    const resizes = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    resizes.observe(element);
    return () => {
      resizes.disconnect();
      return created.destroy();
    };
  }, [theme.value, language.value]);
  useEffect(() => plot.current?.setData(data));
  return <div className="chart" ref={container} />;
}
