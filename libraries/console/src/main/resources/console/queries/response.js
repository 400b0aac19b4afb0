import {reasonOf} from '../parts/api.js';
import {Badge, Copy, Failure, html, useState} from '../parts/dom.js';
import {Json} from '../parts/json.js';
import {Aggregations} from './aggregations.js';
import {Profile} from './profile.js';
import {RowPlots, Rows, hasPlot} from './rows.js';

/** One response: as folded JSON, and as tables, plots and a flame graph if it has rows, aggregations or a profile. */
export function Response({request, status, text, json, millis, error}) {
  const forms = {
    ...(json?.datarows && {Table: () => html`<${Rows} result=${json} />`}),
    ...(json?.datarows && hasPlot(json) && {Plot: () => html`<${RowPlots} result=${json} />`}),
    ...(json?.aggregations && {Aggregations: () => html`<${Aggregations} parent=${json.aggregations} />`}),
    ...(json?.profile && {Profile: () => html`<${Profile} shards=${json.profile.shards} />`}),
    JSON: () => (json === undefined ? html`<pre>${text}</pre>` : html`<${Json} value=${json} open=${json?.profile || json?.aggregations ? 2 : 5} />`),
  };
  const names = Object.keys(forms);
  const [form, setForm] = useState(names[0]);
  return html`
    <article class="response">
      <header class="row spread">
        <h2 class="row" aria-live="polite">
          ${status && html`<${Badge} tone=${status < 300 ? 'green' : 'red'}>${status}<//>`}
          <code>${request.method} ${request.path}</code>
          ${status && html`<span class="muted">${Math.round(millis)} ms</span>`}
        </h2>
        <div class="row">
          ${names.length > 1 && html`
            <div class="segments">${names.map(name => html`<button aria-pressed=${name === form} onClick=${() => setForm(name)}>${name}</button>`)}</div>`}
          ${text && html`<${Copy} text=${() => text}>Copy<//>`}
        </div>
      </header>
      <${Failure} error=${error ?? (json?.error && new Error(reasonOf({status, json})))} />
      ${status && forms[form]()}
    </article>`;
}
