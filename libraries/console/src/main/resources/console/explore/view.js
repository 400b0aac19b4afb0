import {CreateMonitor, MONITORS} from '../alerts/monitor.js';
import {asCurl, may, send, stringify} from '../parts/api.js';
import {Copy, Failure, html, link, useEffect, useLoad, useRef, useResponse} from '../parts/dom.js';
import {TARGETS, fieldsOf, fieldsRequest, targetsOf} from '../parts/fields.js';
import {counted} from '../parts/format.js';
import {Requests} from '../parts/requests.js';
import {Facets, Filters, Histogram} from './filters.js';
import {Hits} from './hits.js';
import {useTail} from './live.js';
import {dimensionRequest, facetsOf, filtersOf, histogram, isDimension, isRollup, query, searchRequest, statsOf, statsRequest, surveyRequest, tailRequest} from './search.js';

const TYPING_MILLIS = 200;

/** Changes the parameters in the URL, and returns to the first page. Typing replaces the entry in the history of the browser. */
function update(change, {isTyping} = {}) {
  const parameters = new URLSearchParams(location.hash.replace(/^[^?]*/, ''));
  parameters.delete('page');
  change(parameters);
  location[isTyping ? 'replace' : 'assign'](link('explore', parameters));
}

function Words({words}) {
  const input = useRef(), timer = useRef();
  useEffect(() => {
    if (input.current.value.trim() !== words) input.current.value = words;
  }, [words]);
  useEffect(() => () => clearTimeout(timer.current), []);
  function type({target: {value}}) {
    clearTimeout(timer.current);
    const change = parameters => (value.trim() ? parameters.set('q', value.trim()) : parameters.delete('q'));
    timer.current = setTimeout(() => update(change, {isTyping: true}), TYPING_MILLIS);
  }
  return html`<input ref=${input} class="words" type="search" aria-label="Words" placeholder='Search for words, a "phrase", pre* or -not' onInput=${type} />`;
}

async function loadFields(index, signal) {
  const fields = fieldsOf(await send(fieldsRequest(index), signal)).filter(field => field.type !== 'object' && !field.isNested);
  return {fields, facets: facetsOf(fields, await send(surveyRequest(index, fields), signal))};
}

function Results({index, fields, facets, parameters}) {
  const filters = filtersOf(parameters, fields);
  const hasGroups = isRollup(fields);
  const chartable = ['date', 'number'].flatMap(kind => fields.filter(field => field.kind === kind && field.isAggregatable && (!hasGroups || isDimension(field))));
  const chartField = chartable.find(field => field.name === parameters.get('chart')) ?? chartable[0];
  const ofStats = hasGroups ? chartField && dimensionRequest(index, chartField, filters) : chartField?.kind === 'number' && statsRequest(index, chartField);
  const statsKey = stringify(ofStats);
  const numbers = useLoad(async signal => ofStats && {statsKey, stats: statsOf((await send(ofStats, signal)).aggregations)}, [statsKey]);
  const isReady = !ofStats || numbers.value?.statsKey === statsKey;

  const canFollow = !hasGroups && may('POST /{index}/_tail');
  const isLive = canFollow && parameters.has('live');
  // A late log is new although its time is old, so the time range does not apply.
  const timeField = [chartField, ...chartable].find(field => field?.kind === 'date');
  const timeRange = filters.filter(filter => filter.field === timeField && filter.operator !== 'has');
  const ofTail = isLive && tailRequest({index, words: parameters.get('q'), filters: filters.filter(filter => !timeRange.includes(filter)), fields});
  const tail = useTail(ofTail);
  const toggleLive = () => update(next => (isLive ? next.delete('live') : next.set('live', 'true')));

  const [, sortName, order] = parameters.get('sort')?.match(/(.*):(asc|desc)$/) ?? [];
  const sortField = fields.find(field => field.name === sortName);
  const sort = sortField && {field: sortField, order};
  const page = Math.max(0, parseInt(parameters.get('page')) || 0);
  const chart = isReady && chartField && histogram(chartField, ofStats && numbers.value.stats, filters);
  const request = isReady && searchRequest({index, words: parameters.get('q'), filters, fields, facets, chart, sort, page});
  // The response keeps its chart, because it stays on the page until the next one arrives.
  const {value: found, error, isLoading} = useLoad(async signal => request && {chart, chartField, response: await send(request, signal)}, [stringify(request), isLive]);
  const response = found?.response;
  const failure = response?._shards.failures?.[0];
  // A monitor has its own window of time. It counts hits, which are no documents in a rollup index.
  const monitored = !hasGroups && chartField?.kind === 'date' && may(`POST /${MONITORS}`)
    && {index, time: chartField.name, query: query(parameters.get('q'), filters.filter(filter => filter.field !== chartField), fields)};
  return html`
    <div class="row spread">
      <${Filters} filters=${filters} fields=${fields} update=${update} />
      <div class="row">
        ${isLive && timeRange.length > 0 && html`<span class="muted">The time range does not apply to new hits.</span>`}
        ${canFollow && html`<button class=${isLive && 'primary'} aria-pressed=${isLive} onClick=${toggleLive}>Live</button>`}
      </div>
    </div>
    <${Failure} error=${error ?? numbers.error ?? tail?.error ?? (failure && new Error(`${counted(response._shards.failed, 'shard')} failed: ${failure.reason.reason}`))} />
    ${response && html`
      <div class="results" aria-busy=${Boolean(isLoading)}>
        <${Facets} facets=${facets} aggregations=${response.aggregations} update=${update} />
        <div class="stack">
          ${found.chart && !isLive && html`<${Histogram} ...${found} choices=${chartable} subject=${hasGroups ? 'Documents' : 'Hits'} update=${update} />`}
          <${Hits} response=${response} tail=${tail} fields=${fields} columns=${parameters.getAll('column')} sort=${sort} page=${page} update=${update}>
            ${monitored && html`<${CreateMonitor} search=${monitored} />`}
            ${request && html`<${Copy} text=${() => asCurl(ofTail || request)}>Copy as curl<//>`}
            <${Copy} text=${() => new URL(link('explore', [['index', index], ...[...parameters].filter(([key]) => key !== 'index')]), location.href).href}>Copy link<//>
          <//>
        </div>
      </div>`}
    <${Requests} requests=${[request, ofTail]} />`;
}

function IndexSearch({index, parameters}) {
  const {value, error} = useLoad(signal => loadFields(index, signal), []);
  return value ? html`<${Results} index=${index} ...${value} parameters=${parameters} />` : html`<${Failure} error=${error} />`;
}

export default function ExploreView({parameters}) {
  const {value, error} = useResponse(TARGETS);
  if (!value) return html`<${Failure} error=${error} />`;
  const names = targetsOf(value);
  const index = parameters.get('index') ?? names[0];
  if (!index) return html`<p class="card empty">No index exists yet. <a href=${link('queries')}>Write a document</a> to create one.</p>`;
  return html`
    <h1 class="hidden">Explore ${index}</h1>
    <div class="searchbar" role="search">
      <select aria-label="Index" value=${index} onChange=${event => location.assign(link('explore', {index: event.target.value}))}>
        ${[...new Set([...names, index])].map(name => html`<option value=${name}>${name}</option>`)}
      </select>
      <${Words} words=${parameters.get('q') ?? ''} />
    </div>
    <${IndexSearch} key=${index} index=${index} parameters=${parameters} />`;
}
