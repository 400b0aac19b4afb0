// The most expensive searches of the last minutes, and the last lines of the slow logs.
import {get, may, send} from '../parts/api.js';
import {Badge, Failure, Table, html, useResponse, useState} from '../parts/dom.js';
import {bytes, dateTime, duration, number, sum} from '../parts/format.js';
import {Requests} from '../parts/requests.js';

const METRICS = [
  {key: 'latency', title: 'Latency', format: millis => (millis === 0 ? '< 1 ms' : duration(millis * 1e6))},
  {key: 'cpu', title: 'CPU', format: duration},
  {key: 'memory', title: 'Memory', format: bytes},
];
const GROUP_BY = 'search.insights.top_queries.grouping.group_by';
const SLOW_LOG = get('_console/slow_log');
const SHOWN_LINES = 100;

/** Each coordinator and each window has its own entries. Those of one shape become one row, with the most expensive as its example. */
function rowsOf(queries, metric) {
  const total = (group, key, member) => sum(group, query => query.measurements[key][member]);
  return [...Map.groupBy(queries, query => query.query_group_hashcode).values()]
    .map(group => {
      const count = total(group, metric, 'count');
      return {example: group[0], count, ...Object.fromEntries(METRICS.map(({key}) => [key, total(group, key, 'number') / count]))};
    })
    .sort((a, b) => b[metric] - a[metric]);
}

const Text = ({summary, children}) => html`<details><summary><code>${summary}</code></summary><pre>${children}</pre></details>`;

const TopQueries = ({rows}) => html`
  <${Table} label="Top queries">
    <tr><th>Shape</th><th>Indices</th><th>Client</th><th class="number">Searches</th>${METRICS.map(({title}) => html`<th class="number">${title}</th>`)}</tr>
    ${rows.map(({example, count, ...averages}) => html`
      <tr key=${example.query_group_hashcode}>
        <td><${Text} summary=${example.query_shape}>${example.source}<//></td>
        <td>${example.indices.slice(0, 3).join(', ')}${example.indices.length > 3 && ', …'} ${example.failed && html`<${Badge} tone="red">failed<//>`}</td>
        <td class="muted">${[example.username, ...Object.values(example.labels)].filter(Boolean).join(' · ')}</td>
        <td class="number">${number(count)}</td>
        ${METRICS.map(({key, format}) => html`<td class="number">${format(averages[key])}</td>`)}
      </tr>`)}
  <//>`;

function SlowLog({nodes}) {
  const lines = Object.entries(nodes).flatMap(([node, own]) => (own ?? []).map(line => ({node, ...line}))).sort((a, b) => b.millis - a.millis);
  const silent = Object.keys(nodes).filter(node => !nodes[node]);
  return html`
    ${silent.length > 0 && html`<p class="failure">No response from ${silent.join(', ')}.</p>`}
    ${lines.length === 0 ? html`<p class="empty">No shard has logged a slow request. An index needs a setting such as <code>search.slowlog.threshold.query.warn</code>.</p>` : html`
      <${Table} label="Slow logs">
        <tr><th>Time</th><th>Phase</th><th>Shard</th><th>Node</th><th class="number">Took</th><th>Request</th><th>Client</th></tr>
        ${lines.slice(0, SHOWN_LINES).map(line => html`
          <tr>
            <td>${dateTime(line.millis)}</td>
            <td><${Badge} tone=${line.level === 'warn' ? 'yellow' : ''}>${line.type}<//></td>
            <td>${line.index} ${line.shard}</td>
            <td>${line.node}</td>
            <td class="number">${duration(line.took_nanos)}</td>
            <td>${line.details && html`<${Text} summary=${line.details}>${line.details}<//>`}</td>
            <td class="muted">${[line.opaque_id, line.trace_id].filter(Boolean).join(' · ')}</td>
          </tr>`)}
      <//>`}`;
}

export default function InsightsView() {
  const [metric, setMetric] = useState('latency');
  const [version, setVersion] = useState(0);
  const [error, setError] = useState();
  const request = get(`_insights/top_queries?type=${metric}`);
  const top = useResponse(request, version);
  const slow = useResponse(SLOW_LOG, version);
  const queries = top.value?.top_queries;
  const reload = () => setVersion(version + 1);
  const countAll = () => send({method: 'PUT', path: '_cluster/settings', body: {persistent: {[GROUP_BY]: 'similarity'}}}).then(reload, setError);
  return html`
    <header class="row spread">
      <h1>Expensive searches</h1>
      <div class="row">
        <div class="segments">${METRICS.map(({key, title}) => html`<button aria-pressed=${key === metric} onClick=${() => setMetric(key)}>${title}</button>`)}</div>
        <button onClick=${reload}>Refresh</button>
      </div>
    </header>
    <${Failure} error=${error ?? top.error ?? slow.error} />
    <section class="card top-queries">
      <h2>Top queries</h2>
      ${queries && (queries.length > 0 ? html`<${TopQueries} rows=${rowsOf(queries, metric)} />` : html`<p class="empty">No search has run in the last minutes.</p>`)}
      ${queries?.[0]?.group_by === 'NONE' && html`
        <p class="row muted">
          These are the averages of the most expensive searches only.
          ${may('PUT /_cluster/settings') && html`<button title=${`Sets ${GROUP_BY} to similarity`} onClick=${countAll}>Count all searches by shape</button>`}
        </p>`}
    </section>
    <section class="card slow-log"><h2>Slow logs</h2>${slow.value && html`<${SlowLog} nodes=${slow.value} />`}</section>
    <${Requests} requests=${[request]} />`;
}
