import {stringify} from '../parts/api.js';
import {Copy, Dialog, SortHeader, Table, html, useState} from '../parts/dom.js';
import {valuesAt} from '../parts/fields.js';
import {counted, dateTime, number} from '../parts/format.js';
import {Json} from '../parts/json.js';
import {TailTitle} from './live.js';
import {MAX_HITS, PAGE_SIZE, isDimension, isRollup} from './search.js';

const DEFAULT_COLUMNS = 5;
const DOC_COUNT = {name: '_doc_count', kind: 'number'};
const ENTITIES = {'&quot;': '"', '&amp;': '&', '&lt;': '<', '&gt;': '>', '&#x27;': "'", '&#x2F;': '/'};

/** The fragment becomes text and mark elements, so no document can put HTML into the page. */
const marked = fragment => fragment.split(/<\/?em>/).map((part, i) => {
  const text = part.replace(/&[#\w]+;/g, entity => ENTITIES[entity] ?? entity);
  return i % 2 ? html`<mark>${text}</mark>` : text;
});

function Cell({hit, field, fields}) {
  const fragments = fields.filter(each => each.source === field.name).map(each => hit.highlight?.[each.name]).find(Boolean);
  const isMillis = field.kind === 'date' && isRollup(fields);
  const values = valuesAt(hit._source, field.name).map(value => (typeof value === 'string' ? value : (isMillis ? dateTime : stringify)(value)));
  const content = fragments ? fragments.map((fragment, i) => [i > 0 && ' … ', marked(fragment)]) : values.join(', ').slice(0, 500);
  return html`<td class=${field.kind}><div>${content}</div></td>`;
}

/** Texts and their keywords first, then a date and numbers, then the other fields. Fields that a document has come in its order. */
function defaultColumns(columns, fields, source = {}) {
  const hasText = column => fields.some(field => field.source === column.name && field.kind === 'text');
  const rank = column => (hasText(column) ? 0 : {date: 1, number: 2, term: 3, other: 4}[column.kind]);
  const keys = Object.keys(source);
  const position = column => (keys.indexOf(column.name.split('.')[0]) + keys.length + 1) % (keys.length + 1);
  return columns.toSorted((a, b) => rank(a) - rank(b) || position(a) - position(b)).slice(0, DEFAULT_COLUMNS).sort((a, b) => position(a) - position(b));
}

/** The dimensions and the number of documents, then some summaries. */
function groupColumns(columns) {
  const dimensions = columns.filter(isDimension).sort((a, b) => (b.kind === 'date') - (a.kind === 'date'));
  const summaries = columns.filter(column => !isDimension(column) && column.kind === 'number');
  return [...dimensions, ...summaries.slice(0, DEFAULT_COLUMNS - 1)];
}

/** With a tail, the table has its hits instead of those of the response, and has neither a sort nor pages. */
export function Hits({response: {hits, took}, tail, fields, columns: names, sort, page, update, children}) {
  const [dialog, setDialog] = useState();
  const hasGroups = isRollup(fields);
  const all = fields.filter(field => field.source === field.name).concat(hasGroups ? DOC_COUNT : []);
  const [defaults] = useState(() => (hasGroups ? groupColumns(all) : defaultColumns(all, fields, hits.hits[0]?._source)));
  const chosen = names.flatMap(name => all.filter(field => field.name === name));
  const columns = chosen.length > 0 ? chosen : defaults;
  const toggle = field => update(parameters => {
    parameters.delete('column');
    (columns.includes(field) ? columns.filter(each => each !== field) : [...columns, field]).forEach(each => parameters.append('column', each.name));
  });
  function header(column) {
    const field = !tail && fields.find(each => each.source === column.name && each.isAggregatable && each.kind !== 'other');
    const order = field && sort?.field === field && sort.order;
    const next = parameters => (order === 'asc' ? parameters.delete('sort') : parameters.set('sort', `${field.name}:${order ? 'asc' : 'desc'}`));
    return field ? html`<${SortHeader} order=${order} isNumber=${column.kind === 'number'} onSort=${() => update(next)}>${column.name}<//>` : html`<th class=${column.kind === 'number' && 'number'}>${column.name}</th>`;
  }
  const turn = to => () => update(parameters => parameters.set('page', to));
  const end = page * PAGE_SIZE + hits.hits.length;
  const rows = tail?.hits ?? hits.hits;
  const none = tail ? tail.isFollowing && 'Waiting for new hits.' : 'Nothing matches. Try fewer words, or remove a filter.';
  return html`
    <section class="card hits">
      <header class="row spread">
        ${tail ? html`<${TailTitle} tail=${tail} />` : html`
          <h2 aria-live="polite">${counted(hits.total.value, hasGroups ? 'group' : 'hit')} <span class="muted">in ${number(took)} ms</span></h2>`}
        <div class="row"><button onClick=${() => setDialog('columns')}>Columns</button>${children}</div>
      </header>
      ${rows.length === 0 ? html`<p class="empty">${none}</p>` : html`
        <${Table} label="Hits">
          <tr>${columns.map(header)}<th><span class="hidden">Document</span></th></tr>
          ${rows.map(hit => html`
            <tr key=${hit.key ?? hit._index + '/' + hit._id}>
              ${columns.map(field => html`<${Cell} hit=${hit} field=${field} fields=${fields} />`)}
              <td class="number"><button class="plain muted" aria-label="JSON of document ${hit._id}" onClick=${() => setDialog(hit)}>JSON</button></td>
            </tr>`)}
        <//>`}
      ${!tail && rows.length > 0 && html`
        <footer class="row spread">
          <span class="muted">${number(page * PAGE_SIZE + 1)} to ${number(end)}</span>
          <div class="row">
            <button disabled=${page === 0} onClick=${turn(page - 1)}>Previous</button>
            <button disabled=${end >= Math.min(hits.total.value, MAX_HITS)} onClick=${turn(page + 1)}>Next</button>
          </div>
        </footer>`}
      ${dialog === 'columns' ? html`
        <${Dialog} title="Columns" onClose=${() => setDialog()}>
          <div class="choices">
            ${all.map(field => html`<label class="row"><input type="checkbox" checked=${columns.includes(field)} onChange=${() => toggle(field)} />${field.name}</label>`)}
          </div>
        <//>` : dialog && html`
        <${Dialog} title="${dialog._index} / ${dialog._id}" onClose=${() => setDialog()}>
          <${Json} value=${dialog._source ?? {}} open=${5} />
          <p><${Copy} text=${() => stringify(dialog._source)}>Copy JSON<//></p>
        <//>`}
    </section>`;
}
