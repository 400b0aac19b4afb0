// The three ways to narrow a search: a form, the facets and the histogram.
import {Dialog, html, useMemo, useState} from '../parts/dom.js';
import {compact, dateTime, number} from '../parts/format.js';
import {Plot} from '../parts/plot.js';
import {OPERATORS, facetName, operatorsOf} from './search.js';

function addFilter(parameters, operator, field, value) {
  const text = `${field.name}:${value}`;
  if (!parameters.has(operator, text)) parameters.append(operator, text);
}

function FilterForm({fields, update, onClose}) {
  const [field, setField] = useState(fields[0]);
  const [chosen, setOperator] = useState();
  const operator = operatorsOf(field).includes(chosen) ? chosen : operatorsOf(field)[0];
  function submit(event) {
    event.preventDefault();
    const value = new FormData(event.target).get('value') ?? '';
    update(parameters => addFilter(parameters, operator, field, value && field.kind === 'date' ? new Date(value).toISOString() : value));
    onClose();
  }
  return html`
    <${Dialog} title="Add a filter" onClose=${onClose}>
      <form onSubmit=${submit}>
        <div class="row">
          <label>Field<select autofocus onChange=${event => setField(fields[event.target.selectedIndex])}>${fields.map(each => html`<option>${each.name}</option>`)}</select></label>
          <label>Condition
            <select value=${operator} onChange=${event => setOperator(event.target.value)}>
              ${operatorsOf(field).map(each => html`<option value=${each}>${OPERATORS[each]}</option>`)}
            </select>
          </label>
          ${operator !== 'has' && html`<label>Value<input name="value" required step="any" type=${{number: 'number', date: 'datetime-local'}[field.kind] ?? 'text'} /></label>`}
        </div>
        <button class="primary">Add</button>
      </form>
    <//>`;
}

export function Filters({filters, fields, update}) {
  const [isAdding, setAdding] = useState(false);
  const searchable = fields.filter(field => field.isSearchable || field.isAggregatable);
  return html`
    <div class="row filters">
      ${filters.map(({operator, text, field, value}) => html`
        <button class="chip" title="Remove this filter" onClick=${() => update(parameters => parameters.delete(operator, text))}>
          ${field.name} <span class="muted">${OPERATORS[operator]}</span> <b>${value && field.kind === 'date' ? dateTime(value) : value}</b> ✕
        </button>`)}
      ${searchable.length > 0 && html`<button class="quiet" onClick=${() => setAdding(true)}>+ Add a filter</button>`}
      ${isAdding && html`<${FilterForm} fields=${searchable} update=${update} onClose=${() => setAdding(false)} />`}
    </div>`;
}

export function Facets({facets, aggregations, update}) {
  const shown = facets.map(field => [field, aggregations?.[facetName(field)]?.buckets ?? []]).filter(([, buckets]) => buckets.length > 0);
  return shown.length > 0 && html`
    <aside class="facets" aria-label="Facets">
      ${shown.map(([field, buckets]) => html`
        <section key=${field.name}>
          <h2 class="label">${field.source}</h2>
          ${buckets.map(({key, key_as_string: value = key, doc_count: count}) => html`
            <div key=${value} class="facet">
              <button class="plain" title=${value} style=${{'--share': `${100 * count / buckets[0].doc_count}%`}}
                onClick=${() => update(parameters => addFilter(parameters, 'is', field, value))}>
                <span>${value === '' ? '(empty)' : value}</span><span class="muted">${number(count)}</span>
              </button>
              <button class="plain muted" title="Exclude" aria-label="Exclude ${value}" onClick=${() => update(parameters => addFilter(parameters, 'not', field, value))}>−</button>
            </div>`)}
        </section>`)}
    </aside>`;
}

/** The start and the length of the part of a date that tells buckets of this unit apart. */
const DATE_PARTS = {s: [11, 19], m: [11, 16], h: [5, 16], d: [0, 10], w: [0, 10], M: [0, 7], y: [0, 4]};

export function Histogram({chart, chartField: field, response, choices, subject, update}) {
  const {buckets = [], interval = chart.date_histogram?.calendar_interval ?? 'd'} = response.aggregations?._histogram ?? {};
  const isDate = field.kind === 'date';
  // Fractions as intervals leave rounding errors in the keys.
  const starts = buckets.map(bucket => (chart.range ? bucket.from : Number(Number(bucket.key).toPrecision(15))));
  const data = useMemo(() => ({x: starts.map((_, i) => i), series: [{label: '', values: buckets.map(bucket => bucket.doc_count)}]}), [response]);
  const label = i => (i in starts ? (isDate ? dateTime(starts[i]).slice(...DATE_PARTS[interval.at(-1)]) : number(starts[i])) : '');
  // The first and the last bucket keep their old bounds, which may be narrower.
  const brush = (first, last) => update(parameters => {
    for (const [operator, at] of [['gte', first], ['lt', last + 1]].filter(([, at]) => at > 0 && at < starts.length)) {
      parameters.getAll(operator).filter(text => text.startsWith(field.name + ':')).forEach(text => parameters.delete(operator, text));
      addFilter(parameters, operator, field, isDate ? new Date(starts[at]).toISOString() : starts[at]);
    }
  });
  const title = choices.length === 1 ? `${subject} by ${field.name}` : html`
    <label class="row">${subject} by
      <select value=${field.name} onChange=${event => update(parameters => parameters.set('chart', event.target.value))}>
        ${choices.map(each => html`<option value=${each.name}>${each.name}</option>`)}
      </select>
    </label>`;
  return response.hits.total.value > 0 && html`
    <section class="card histogram">
      <${Plot} title=${title} ...${data} isBars height=${150} formatX=${label} formatY=${compact} describeX=${i => `from ${label(i)}:`}
        hint="Drag over the bars to filter" onBrush=${brush} />
    </section>`;
}
