// Who uses what: the ledgers of all nodes, summed up by workload group and by user.
import {get, may} from '../parts/api.js';
import {Badge, Failure, SortHeader, Table, html, useResponse, useState} from '../parts/dom.js';
import {bytes, duration, number, percent, sum} from '../parts/format.js';
import {Requests} from '../parts/requests.js';

const STATS = get('_wlm/stats?users');
const GROUPS = get('_wlm/workload_group');
const SHOWN_ROWS = 100;
const held = (...items) => usage => sum(items, item => usage.held[item] ?? 0);
const COLUMNS = [
  {title: 'CPU time', of: usage => Number(usage.cpu.time_in_nanos), format: duration},
  {title: 'Memory', of: held('request_bytes', 'engine_bytes'), format: bytes},
  {title: 'Rejected', of: usage => usage.total_rejections},
  {title: 'Connections', of: held('connections')},
  {title: 'Readers', of: held('scrolls', 'points_in_time', 'query_readers')},
  {title: 'Tasks', of: held('background_tasks')},
  {title: 'Threads', of: held('threads', 'worker_calls')},
  {title: 'Spilled', of: held('spill_bytes'), format: bytes},
  {title: 'Shards', of: held('shards')},
  {title: 'Cluster state', of: held('state_bytes'), format: bytes},
];

/** The entries are pairs of a name and its usage on one node. */
function Usage({title, entries, describe}) {
  const [sorted, setSorted] = useState(0);
  const rows = [...Map.groupBy(entries, ([name]) => name)]
    .map(([name, own]) => ({name, values: COLUMNS.map(({of}) => sum(own, ([, usage]) => of(usage)))}))
    .sort((a, b) => b.values[sorted] - a.values[sorted]);
  return rows.length > 0 && html`
    <section class="card workloads">
      <h2>${title}</h2>
      <${Table} label=${title}>
        <tr>
          <th>Name</th>
          ${COLUMNS.map((column, i) => html`
            <${SortHeader} isNumber order=${i === sorted ? 'desc' : undefined} onSort=${() => setSorted(i)}>
              ${column.title}
            <//>`)}
        </tr>
        ${rows.slice(0, SHOWN_ROWS).map(({name, values}) => html`
          <tr key=${name}>
            <td>${name} ${describe(name).map(text => html`<${Badge}>${text}<//> `)}</td>
            ${COLUMNS.map(({format = number}, i) => html`<td class="number">${format(values[i])}</td>`)}
          </tr>`)}
      <//>
    </section>`;
}

export default function WorkloadsView() {
  const [version, setVersion] = useState(0);
  const stats = useResponse(STATS, version);
  const defined = useResponse(may('GET /_wlm/workload_group') && GROUPS, version).value?.workload_groups ?? [];
  const groups = Object.values(stats.value ?? {}).flatMap(node => Object.entries(node.workload_groups ?? {}));
  const users = groups.flatMap(([, usage]) => Object.entries(usage.users));
  const shares = name => Object.entries(defined.find(group => group.name === name)?.resource_limits ?? {})
    .map(([resource, limit]) => `${resource} ${percent(limit)}`);
  const groupsOf = user => defined.map(group => group.name)
    .filter(name => groups.some(([id, usage]) => id === name && user in usage.users));
  return html`
    <header class="row spread">
      <h1>Workloads</h1>
      <button onClick=${() => setVersion(version + 1)}>Refresh</button>
    </header>
    <${Failure} error=${stats.error} />
    ${stats.value?._nodes.failed > 0 && html`<p class="failure">The sums lack nodes that did not respond.</p>`}
    <${Usage} title="Groups" entries=${groups} describe=${shares} />
    <${Usage} title="Users" entries=${users} describe=${groupsOf} />
    <${Requests} requests=${[STATS]} />`;
}
