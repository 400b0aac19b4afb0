// Makes a monitor from a search, and shows when it would have fired.
import {Action} from '../parts/action.js';
import {indexPath, may, post, send} from '../parts/api.js';
import {Failure, html, link, useLoad, useMemo} from '../parts/dom.js';
import {compact, counted, dateTime} from '../parts/format.js';
import {Plot} from '../parts/plot.js';
import {useChannels} from './channels.js';

export const MONITORS = '_plugins/_alerting/monitors';

const MINUTES = [5, 1, 15, 60];
const TRIAL_MILLIS = 24 * 3600_000;
const BAR_MILLIS = 15 * 60_000;
const TYPING_MILLIS = 300;

const within = ({query, time}, range) => ({bool: {filter: [query, {range: {[time]: range}}]}});

/** The window is as long as the period, so each document counts once. */
function monitorOf(search, {name, threshold, minutes = MINUTES[0], channel}) {
  const query = within(search, {gt: `now-${minutes}m`, lte: 'now'});
  const action = {
    name: 'Notify', destination_id: channel, notify_on: ['ACTIVE', 'COMPLETED'], throttle_enabled: true, throttle: {value: 1, unit: 'HOURS'},
    subject_template: {source: '{{ctx.alert.state}}: {{ctx.monitor.name}}'},
    message_template: {source: '{{ctx.results.0.hits.total.value}} hits between {{ctx.periodStart}} and {{ctx.periodEnd}} in {{ctx.monitor.inputs.0.search.indices.0}}. {{ctx.error}}'},
  };
  const limit = Math.floor(Number(threshold) || 0);
  return {
    name: name || search.index, schedule: {period: {interval: Number(minutes), unit: 'MINUTES'}}, delay: '10s',
    inputs: [{search: {indices: [search.index], query: {size: 0, track_total_hits: true, query}}}],
    triggers: [{
      name: `More than ${counted(limit, 'hit')}`, severity: '1',
      condition: {script: {source: `ctx.results[0].hits.total.value > ${limit}L`}}, actions: channel ? [action] : [],
    }],
  };
}

function Trial({search, threshold, minutes}) {
  const {value, error, isLoading} = useLoad(async signal => {
    await new Promise(resolve => setTimeout(resolve, TYPING_MILLIS));
    const max = Date.now(), min = max - TRIAL_MILLIS;
    const bars = {date_histogram: {field: search.time, fixed_interval: `${BAR_MILLIS}ms`, extended_bounds: {min, max}}};
    const [hits, trial] = await Promise.all([
      send(post(indexPath(search.index, '/_search'), {size: 0, query: within(search, {gte: min, lte: max, format: 'epoch_millis'}), aggs: {bars}}), signal),
      send(post(`${MONITORS}/_execute?from=${min}`, monitorOf(search, {threshold, minutes})), signal)]);
    return {buckets: hits.aggregations.bars.buckets, alerts: trial.alerts, period: Number(minutes ?? MINUTES[0]) * 60_000};
  }, [threshold, minutes]);
  const data = useMemo(() => {
    // An alert begins and ends one period after its documents.
    const fires = ({key}) => value.alerts.some(alert => alert.start_time - value.period < key + BAR_MILLIS && (alert.end_time ?? Infinity) - value.period > key);
    const counts = isFiring => value.buckets.map(bucket => (fires(bucket) === isFiring ? bucket.doc_count : null));
    return value && {x: value.buckets.map((_, i) => i), series: [{label: 'quiet', values: counts(false)}, {label: 'alert', values: counts(true)}]};
  }, [value]);
  const label = i => (value.buckets[i] ? dateTime(value.buckets[i].key).slice(11, 16) : '');
  return html`
    <div class="trial" aria-busy=${Boolean(isLoading)}>
      <${Failure} error=${error} />
      ${data && html`
        <${Plot} title="${counted(value.alerts.length, 'alert')} in the last 24 hours" ...${data} colors=${['var(--accent)', 'var(--red)']} isBars height=${120}
          formatX=${label} formatY=${compact} hint="Red bars would have fired" />`}
    </div>`;
}

/** search has an index, a query, and the name of the field with the time. */
export function CreateMonitor({search}) {
  const channels = useChannels().value?.channel_list ?? [];
  const withChannel = inputs => ({channel: channels[0]?.config_id, ...inputs});
  const form = ({threshold, minutes}) => html`
    <label>Name<input name="name" autofocus autocomplete="off" placeholder=${search.index} /></label>
    <div class="row">
      <label>More hits than<input name="threshold" type="number" min="0" placeholder="0" /></label>
      <label>Within<select name="minutes">${MINUTES.map(each => html`<option value=${each}>${counted(each, 'minute')}</option>`)}</select></label>
      <label>Notify
        <select name="channel">${channels.map(each => html`<option value=${each.config_id}>${each.name}</option>`)}<option value="">Nobody</option></select>
      </label>
    </div>
    ${channels.length === 0 && html`<p class="muted">For messages, first <a href=${link('alerts')}>create a channel</a>.</p>`}
    ${may(`POST /${MONITORS}/_execute`) && html`<${Trial} search=${search} threshold=${threshold || 0} minutes=${minutes ?? String(MINUTES[0])} />`}`;
  return html`
    <${Action} name="Create monitor" title="Monitor this search" request=${inputs => post(MONITORS, monitorOf(search, withChannel(inputs)))}
      onChange=${() => location.assign(link('alerts'))} children=${form} />`;
}
