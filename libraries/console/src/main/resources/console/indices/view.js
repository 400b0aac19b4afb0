import {get, may} from '../parts/api.js';
import {Badge, Failure, SortHeader, Table, html, link, useResponse, useState} from '../parts/dom.js';
import {bytes, counted, number, sum} from '../parts/format.js';
import {Requests} from '../parts/requests.js';
import {CreateIndex} from './actions.js';
import {IndexDetail} from './detail.js';

const PAGE = 100;
const NAMES = get('_resolve/index/*?expand_wildcards=all');
const STATS = get('_cat/indices?format=json&bytes=b&expand_wildcards=all');

const COLUMNS = [
  {key: 'name', title: 'Index'},
  {key: 'health', title: 'Health'},
  {key: 'documents', title: 'Documents', format: number},
  {key: 'size', title: 'Size', format: bytes},
  {key: 'shards', title: 'Shards', format: number},
  {key: 'replicas', title: 'Replicas', format: number},
];

/** A user who may only read sees the names without the statistics. */
function indicesOf(names, stats = []) {
  const byName = new Map(stats.map(row => [row.index, row]));
  return names.indices.map(({name, aliases = [], attributes, data_stream: stream}) => {
    const row = byName.get(name) ?? {};
    const [documents, size, shards, replicas] = ['docs.count', 'store.size', 'pri', 'rep'].map(key => (row[key] == null ? undefined : Number(row[key])));
    const isClosed = attributes.includes('closed');
    return {name, aliases, stream, isClosed, health: isClosed ? 'closed' : row.health, documents, size, shards, replicas};
  });
}

function IndexTable({indices, hasStats}) {
  const [sort, setSort] = useState({key: 'name', sign: 1});
  const [shown, setShown] = useState(PAGE);
  const columns = hasStats ? COLUMNS : COLUMNS.slice(0, 1);
  const sorted = indices.toSorted((a, b) => sort.sign * ((a[sort.key] ?? -1) < (b[sort.key] ?? -1) ? -1 : 1));
  const cell = (index, {key, format}) => {
    if (key === 'name') return html`<td><a href=${link('indices', {index: index.name})}>${index.name}</a></td>`;
    if (key === 'health') return html`<td>${index.health && html`<${Badge} tone=${index.health}>${index.health}<//>`}</td>`;
    return html`<td class="number">${index[key] === undefined ? '–' : format(index[key])}</td>`;
  };
  return html`
    <${Table} label="Indices">
      <tr>
        ${columns.map(({key, title, format}) => html`
          <${SortHeader} isNumber=${format} order=${sort.key === key && (sort.sign > 0 ? 'asc' : 'desc')}
            onSort=${() => setSort({key, sign: sort.key === key ? -sort.sign : format ? -1 : 1})}>${title}<//>`)}
        <th>Aliases</th>
      </tr>
      ${sorted.slice(0, shown).map(index => html`
        <tr key=${index.name}>${columns.map(column => cell(index, column))}<td class="muted">${[index.stream, ...index.aliases].filter(Boolean).join(', ')}</td></tr>`)}
    <//>
    ${sorted.length > shown && html`<p><button onClick=${() => setShown(shown + 10 * PAGE)}>Show more of ${number(sorted.length)}</button></p>`}`;
}

export default function IndicesView({parameters}) {
  const [version, setVersion] = useState(0);
  const [filter, setFilter] = useState('');
  const statsRequest = may('GET /_cat/indices') && STATS;
  const names = useResponse(NAMES, version);
  const stats = useResponse(statsRequest, version);
  if (!names.value) return html`<${Failure} error=${names.error} />`;

  const indices = indicesOf(names.value, stats.value);
  const reload = () => setVersion(before => before + 1);
  const index = indices.find(each => each.name === parameters.get('index'));
  if (index) return html`<${IndexDetail} key=${index.name} index=${index} version=${names.value} onChange=${reload} />`;

  const total = key => sum(indices, each => each[key] ?? 0);
  const matching = indices.filter(each => [each.name, ...each.aliases].some(name => name.includes(filter)));
  return html`
    <header class="row spread">
      <div>
        <h1>${counted(indices.length, 'index', 'indices')}</h1>
        ${stats.value && html`<p class="muted">${counted(total('documents'), 'document')}, ${bytes(total('size'))} with replicas</p>`}
      </div>
      <div class="row">
        <input type="search" aria-label="Filter by name" placeholder="Filter by name" value=${filter} onInput=${event => setFilter(event.target.value)} />
        ${may('PUT /{index}') && html`<${CreateIndex} onChange=${reload} />`}
      </div>
    </header>
    <${Failure} error=${stats.error} />
    <section class="card">
      ${matching.length > 0 ? html`<${IndexTable} indices=${matching} hasStats=${statsRequest} />` : html`<p class="empty">No index ${filter ? 'has this name' : 'exists yet'}.</p>`}
    </section>
    <${Requests} requests=${[NAMES, statsRequest]} />`;
}
