import {html, useEffect, useEvent, useLoad, useRef, useState} from './dom.js';

export const COLORS = ['var(--accent)', 'var(--teal)', 'var(--rose)'];

// A canvas does not know the variables of the style sheet.
function resolved(color, element) {
  element.style.color = color;
  return getComputedStyle(element).color;
}

// A value between two gaps has no line, so it gets a point.
const isolated = ({data}, series) => data[series].flatMap((value, i, all) => (value !== null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

function options(uPlot, element, latest, onCursor) {
  const {series, isBars, onBrush, max, height, steps, colors = COLORS} = latest.current;
  const axis = {stroke: resolved('var(--muted)', element), font: `11px ${getComputedStyle(element).fontFamily}`, ticks: {show: false}};
  const wholeSteps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000];
  return {
    width: element.clientWidth,
    height,
    padding: [8, 18, 0, 0],
    legend: {show: false},
    cursor: {y: false, points: {show: false}, drag: {x: Boolean(onBrush), setScale: false}},
    scales: {
      x: {time: false, range: () => (isBars ? [-0.5, latest.current.x.length - 0.5] : latest.current.range)},
      y: {range: (_, lowest, highest) => [Math.min(0, lowest * 1.1), max ?? (Math.max(0, highest) || 1) * 1.1]},
    },
    axes: [
      {...axis, size: 24, space: isBars ? 100 : 60, grid: {show: false}, incrs: isBars ? wholeSteps : [60, 120, 300, 600], values: (_, ticks) => ticks.map(latest.current.formatX)},
      {...axis, size: 54, space: 26, ...(steps && {incrs: steps}), grid: {stroke: resolved('var(--line)', element), width: 1}, values: (_, ticks) => ticks.map(latest.current.formatY)},
    ],
    series: [{}, ...series.map((_, i) => {
      const color = resolved(colors[i], element);
      const faded = alpha => color.replace('rgb(', 'rgba(').replace(')', `, ${alpha})`);
      return isBars
        ? {fill: faded(0.8), width: 0, points: {show: false}, paths: uPlot.paths.bars({size: [0.86, 80], radius: 0.06})}
        : {stroke: color, width: 1.5, points: {show: false, size: 3, filter: isolated}, ...(series.length === 1 && {fill: faded(0.1)})};
    })],
    hooks: {
      setCursor: [plot => onCursor(plot.cursor.idx ?? null)],
      setSelect: [plot => {
        const {left, width} = plot.select;
        plot.setSelect({left: 0, width: 0}, false);
        if (width > 3) latest.current.onBrush(plot.posToIdx(left), plot.posToIdx(left + width));
      }],
    },
  };
}

/**
 * Lines over a range of seconds, or bars at x = 0, 1, 2 and so on. The caption has the values under the pointer, or else the last ones of lines.
 * onBrush gets the first and the last position of a selection.
 */
export function Plot(properties) {
  const {title, x, series, isBars, height, formatY, describeX = properties.formatX, hint, colors = COLORS} = properties;
  const element = useRef(), plot = useRef(), latest = useRef();
  const [cursor, setCursor] = useState(null);
  const uPlot = useLoad(() => import('uplot'), []).value?.default;
  const theme = useEvent('theme');
  const data = () => [latest.current.x, ...latest.current.series.map(each => each.values)];
  latest.current = properties;
  useEffect(() => {
    if (!uPlot) return;
    const created = plot.current = new uPlot(options(uPlot, element.current, latest, setCursor), data(), element.current);
    const sizes = new ResizeObserver(([{contentRect}]) => created.setSize({width: contentRect.width, height}));
    sizes.observe(element.current);
    return () => {
      sizes.disconnect();
      created.destroy();
    };
  }, [uPlot, theme]);
  useEffect(() => plot.current?.setData(data()), [x, series]);

  const isPointing = cursor !== null && cursor < x.length;
  const at = isPointing ? cursor : x.length - 1;
  const value = ({label, values}, i) => html`
    <span>${series.length > 1 && html`<i style=${{background: colors[i]}} />`}${label} <b>${values[at] == null ? '–' : formatY(values[at])}</b></span>`;
  return html`
    <figure class="plot">
      <figcaption>
        <span class="title">${title}</span>
        <span class="values">${isBars && (isPointing ? describeX(x[at]) : hint)}${(isPointing || !isBars) && series.map(value)}</span>
      </figcaption>
      <div ref=${element} style=${{height: `${height}px`}} aria-hidden="true" />
    </figure>`;
}
