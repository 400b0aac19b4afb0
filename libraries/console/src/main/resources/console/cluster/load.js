import {may} from '../parts/api.js';
import {html, useMemo} from '../parts/dom.js';
import {bytes, compact, dateTime, duration, percent, sum} from '../parts/format.js';
import {Plot} from '../parts/plot.js';
import {HISTORY_MILLIS} from './watch.js';

const BYTE_STEPS = Array.from({length: 60}, (_, power) => 2 ** power);

function percentile(samples, share) {
  const buckets = samples.flatMap(sample => Object.entries(sample.searches)).sort((a, b) => a[0] - b[0]);
  let remaining = share * sum(buckets, ([, count]) => count);
  return buckets.length === 0 ? null : Number(buckets.find(([, count]) => (remaining -= count) <= 0)[0]);
}

function plotsOf(byNode) {
  const byTime = [...Map.groupBy(Object.values(byNode).flat(), sample => sample.millis)].sort((a, b) => a[0] - b[0]);
  // The newest interval counts when no node of the one before is missing in it, or else the totals would dip.
  if (byTime.length > 1 && byTime.at(-1)[1].length < byTime.at(-2)[1].length) byTime.pop();
  const x = byTime.map(([millis]) => millis / 1000);
  const end = x.at(-1) ?? Date.now() / 1000;
  const line = (label, of) => ({label, values: byTime.map(([, samples]) => of(samples))});
  const rate = of => line('', samples => sum(samples, sample => of(sample) * 1000 / sample.span));
  return [
    {title: 'Shard searches / s', formatY: compact, series: [rate(sample => sum(Object.values(sample.searches)))]},
    {title: 'Latency of shard searches', formatY: duration, series: [50, 95, 99].map(rank => line(`p${rank}`, samples => percentile(samples, rank / 100)))},
    {title: 'Documents written / s', formatY: compact, series: [rate(sample => sample.indexed)]},
    {title: 'Memory of data nodes', formatY: bytes, steps: BYTE_STEPS, series: ['heap', 'engine'].map(kind => line(kind, samples => sum(samples, sample => sample[kind][0])))},
    {title: 'Fullest disk', formatY: percent, max: 1, series: [line('', samples => Math.max(...samples.map(({disk: [used, total]}) => used / total)))]},
  ].map(plot => ({...plot, x, range: [Math.max(end - HISTORY_MILLIS / 1000, Math.min(x[0] ?? end, end - 120)), end]}));
}

/** Small plots of the last minutes. */
export function Load({samples}) {
  const plots = useMemo(() => plotsOf(samples ?? {}), [samples]);
  return may('GET /_console/samples') && html`
    <section class="load" aria-label="Load">
      ${plots.map(plot => html`<div class="card"><${Plot} ...${plot} height=${104} formatX=${seconds => dateTime(seconds * 1000).slice(11, 16)} /></div>`)}
    </section>`;
}
