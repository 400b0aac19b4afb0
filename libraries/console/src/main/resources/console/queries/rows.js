// Shows the result of SQL or PPL as a table or as plots.
import {stringify} from '../parts/api.js';
import {Table, html, useMemo, useState} from '../parts/dom.js';
import {compact, counted} from '../parts/format.js';
import {Plot} from '../parts/plot.js';

const PAGE = 200, MAX_PLOTS = 12;
const isNumber = column => /^(byte|short|long|integer|(tiny|small|big)?int|double|.*float)$/.test(column.type);
const titleOf = column => column.alias ?? column.name;
const text = value => (value === null ? '–' : typeof value === 'string' ? value : stringify(value));

export function Rows({result: {schema, datarows, truncated, cursor}}) {
  const [shown, setShown] = useState(PAGE);
  return html`
    <section class="aggregation rows">
      <h3>${counted(datarows.length, 'row')}${(truncated || cursor) && ', and the query has more'}</h3>
      <${Table} label="Rows">
        <tr>${schema.map(column => html`<th class=${isNumber(column) && 'number'} title=${column.type}>${titleOf(column)}</th>`)}</tr>
        ${datarows.slice(0, shown).map(row => html`<tr>${row.map((value, i) => html`<td class=${isNumber(schema[i]) && 'number'}>${text(value)}</td>`)}</tr>`)}
      <//>
      ${datarows.length > shown && html`<button onClick=${() => setShown(shown + 5 * PAGE)}>Show more</button>`}
    </section>`;
}

export const hasPlot = ({schema, datarows}) => schema.length > 1 && datarows.length > 1 && schema.some(isNumber);

/** A plot for each column of numbers, with a bar for each row. With two keys whose pairs are unique, each value of the second one has its own plots. */
function plotsOf({schema, datarows}, axis) {
  const others = schema.map((_, i) => i).filter(i => i !== axis), keys = others.filter(i => !isNumber(schema[i]));
  const distinct = (...columns) => [...new Set(datarows.map(row => columns.map(i => text(row[i])).join('\n')))];
  const isSplit = keys.length === 1 && distinct(axis).length < datarows.length && distinct(axis, keys[0]).length === datarows.length;
  const labels = isSplit ? distinct(axis) : datarows.map(row => text(row[axis]));
  function rowsOf(name) {
    const own = new Map(datarows.filter(row => text(row[keys[0]]) === name).map(row => [text(row[axis]), row]));
    return labels.map(label => own.get(label));
  }
  const all = (isSplit ? distinct(keys[0]) : ['']).flatMap(name => others.filter(i => isNumber(schema[i])).map(i => [name, i]));
  const plots = all.slice(0, MAX_PLOTS).map(([name, i]) => ({
    title: titleOf(schema[i]) + (isSplit ? ` of ${name}` : ''),
    x: labels.map((_, position) => position),
    series: [{label: '', values: (isSplit ? rowsOf(name) : datarows).map(row => Number(text(row?.[i] ?? null))).map(value => (Number.isNaN(value) ? null : value))}],
  }));
  return {labels, plots, hidden: all.length - plots.length};
}

export function RowPlots({result}) {
  const [axis, setAxis] = useState(Math.max(0, result.schema.findIndex(column => !isNumber(column) || /^span\(/i.test(column.name))));
  const {labels, plots, hidden} = useMemo(() => plotsOf(result, axis), [result, axis]);
  const describe = i => labels[i]?.replace(/ 00:00:00$/, '') ?? '';
  return html`
    <section class="aggregation rows">
      <label class="row">Along
        <select value=${axis} onChange=${event => setAxis(Number(event.target.value))}>${result.schema.map((column, i) => html`<option value=${i}>${titleOf(column)}</option>`)}</select>
      </label>
      ${plots.map(plot => html`
        <${Plot} ...${plot} isBars height=${180} describeX=${describe} formatX=${i => describe(i).slice(0, 16)} formatY=${value => (value < 0 ? '-' : '') + compact(Math.abs(value))} />`)}
      ${hidden > 0 && html`<p class="muted">The table has ${counted(hidden, 'more series', 'more series')}.</p>`}
    </section>`;
}
