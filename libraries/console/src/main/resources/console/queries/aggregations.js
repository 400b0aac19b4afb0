// Shows aggregations by the form of their results, since a response does not name their types.
import {stringify} from '../parts/api.js';
import {Table, html, useMemo, useState} from '../parts/dom.js';
import {compact, number} from '../parts/format.js';
import {Json} from '../parts/json.js';
import {Plot} from '../parts/plot.js';

const MAX_ROWS = 200;
const isObject = value => value !== null && typeof value === 'object';
const childrenOf = parent => Object.entries(parent).filter(([name, value]) => isObject(value) && !['key', 'meta', 'after_key'].includes(name));
const text = value => (value == null ? '–' : typeof value === 'number' ? number(value) : isObject(value) ? stringify(value) : String(value));

/** The numbers of a metric by their names, or null for another result. */
function metricsOf(result) {
  if ('value' in result) return [['', result.value_as_string ?? result.value]];
  if (Array.isArray(result.values)) return result.values.map(({key, value}) => [String(key), value]);
  if (result.values) return Object.entries(result.values);
  return 'doc_count' in result || Object.values(result).some(isObject) ? null : Object.entries(result);
}

const metricColumns = bucket => childrenOf(bucket).flatMap(([name, result]) => (metricsOf(result) ?? []).map(([part, value]) => [`${name} ${part}`.trim(), value]));

function Bucket({bucket, columns, most}) {
  const [isOpen, setOpen] = useState(false);
  const metrics = new Map(metricColumns(bucket));
  const inner = childrenOf(bucket).filter(([, result]) => !metricsOf(result));
  const key = bucket.key_as_string ?? text(bucket.key);
  return html`
    <tr>
      <td>${inner.length > 0 ? html`<button class="plain" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${isOpen ? '▾' : '▸'} ${key}</button>` : key}</td>
      <td class="bar"><i style=${{width: `${100 * bucket.doc_count / most}%`}} /></td>
      <td class="number">${number(bucket.doc_count)}</td>
      ${columns.map(name => html`<td class="number">${text(metrics.get(name))}</td>`)}
    </tr>
    ${isOpen && html`<tr><td colspan=${columns.length + 3}><${Aggregations} parent=${Object.fromEntries(inner)} /></td></tr>`}`;
}

function Buckets({name, result}) {
  const buckets = Array.isArray(result.buckets) ? result.buckets : Object.entries(result.buckets).map(([key, bucket]) => ({key, ...bucket}));
  const data = useMemo(() => ({x: buckets.map((_, i) => i), series: [{label: '', values: buckets.map(bucket => bucket.doc_count)}]}), [result]);
  const isHistogram = buckets.length > 2 && !('sum_other_doc_count' in result) && buckets.every(bucket => typeof bucket.key === 'number');
  const label = i => buckets[i]?.key_as_string?.replace('T00:00:00.000Z', '') ?? (buckets[i] ? text(buckets[i].key) : '');
  const rows = buckets.slice(0, MAX_ROWS);
  const columns = [...new Set(rows.flatMap(bucket => metricColumns(bucket).map(([column]) => column)))];
  const most = Math.max(1, ...rows.map(bucket => bucket.doc_count));
  return html`
    ${isHistogram && html`<${Plot} title="Documents" ...${data} isBars height=${140} formatX=${label} formatY=${compact} />`}
    <${Table} label=${name}>
      <tr><th>Key</th><th colspan="2" class="number">Documents</th>${columns.map(column => html`<th class="number">${column}</th>`)}</tr>
      ${rows.map(bucket => html`<${Bucket} bucket=${bucket} columns=${columns} most=${most} />`)}
    <//>
    ${buckets.length > rows.length && html`<p class="muted">The JSON has ${number(buckets.length - rows.length)} more buckets.</p>`}`;
}

function Result({name, result}) {
  if (result.buckets) return html`<${Buckets} name=${name} result=${result} />`;
  const metrics = metricsOf(result) ?? ('doc_count' in result && !result.fields && [['documents', result.doc_count]]);
  if (!metrics) return html`<${Json} value=${result} open=${3} />`;
  return html`
    <dl class="facts">${metrics.map(([part, value]) => html`<div><dt>${part}</dt><dd>${text(value)}</dd></div>`)}</dl>
    ${'doc_count' in result && html`<${Aggregations} parent=${result} />`}`;
}

export function Aggregations({parent}) {
  return childrenOf(parent).map(([name, result]) => html`<section class="aggregation"><h3>${name}</h3><${Result} name=${name} result=${result} /></section>`);
}
