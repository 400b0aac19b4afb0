// The alerts, and the monitors and channels behind them.
import {Action} from '../parts/action.js';
import {get, may, post, send} from '../parts/api.js';
import {Badge, Failure, Table, html, link, useEffect, useResponse, useState} from '../parts/dom.js';
import {counted, dateTime} from '../parts/format.js';
import {Requests} from '../parts/requests.js';
import {Channels} from './channels.js';
import {MONITORS} from './monitor.js';

const REFRESH_MILLIS = 5000;
const SHOWN_ROWS = 100;
const TONES = {ACTIVE: 'red', ERROR: 'yellow', ACKNOWLEDGED: '', COMPLETED: 'green'};
const ALL_MONITORS = post(`${MONITORS}/_search`, {size: SHOWN_ROWS, sort: 'monitor.name.keyword'});

const titled = state => state[0] + state.slice(1).toLowerCase();
// The history of an alert stops at its end, so its newest entry may be outdated then.
const statusOf = alert => (alert.end_time ? undefined : alert.alert_history[0]?.message);
const detailsOf = alert => alert.error_message ?? (alert.agg_alert_content?.bucket_keys ?? alert.related_doc_ids)?.join(', ') ?? statusOf(alert);

function Alerts({request, state, version, onChange}) {
  const {value, error} = useResponse(request, version);
  const [failure, setFailure] = useState();
  const acknowledge = ({id, monitor_id: monitor}) =>
    send(post(`${MONITORS}/${encodeURIComponent(monitor)}/_acknowledge/alerts`, {alerts: [id]})).then(() => setFailure(), setFailure).then(onChange);
  return html`
    <section class="card alert-list">
      <header class="row spread">
        <h2>${value && counted(value.totalAlerts, 'alert')}${value?.totalAlerts > SHOWN_ROWS && `, the newest ${SHOWN_ROWS}`}</h2>
        <select aria-label="State" value=${state} onChange=${event => location.assign(link('alerts', {state: event.target.value}))}>
          ${['ALL', ...Object.keys(TONES)].map(each => html`<option value=${each}>${titled(each)}</option>`)}
        </select>
      </header>
      <${Failure} error=${error ?? failure} />
      ${value?.alerts.length > 0 && html`
        <${Table} label="Alerts">
          <tr><th>State</th><th>Monitor</th><th>Trigger</th><th>Start</th><th>End</th><th>Details</th><th /></tr>
          ${value.alerts.map(alert => html`
            <tr key=${alert.id}>
              <td><${Badge} tone=${TONES[alert.state]}>${titled(alert.state)}<//></td>
              <td>${alert.monitor_name}</td>
              <td>${alert.trigger_name}</td>
              <td>${dateTime(alert.start_time)}</td>
              <td>${alert.end_time && dateTime(alert.end_time)}</td>
              <td>${detailsOf(alert)}</td>
              <td class="number">
                ${alert.state === 'ACTIVE' && may(`POST /${MONITORS}/{id}/_acknowledge/alerts`) && html`<button onClick=${() => acknowledge(alert)}>Acknowledge</button>`}
              </td>
            </tr>`)}
        <//>`}
    </section>`;
}

function Monitors({version, onChange}) {
  const {value, error} = useResponse(ALL_MONITORS, version);
  const scheduleOf = ({period, cron}) => (period ? `every ${counted(period.interval, period.unit.toLowerCase().slice(0, -1))}` : cron.expression);
  return html`
    <section class="card monitors">
      <h2>Monitors</h2>
      <${Failure} error=${error} />
      ${value?.hits.hits.length === 0 && html`<p class="muted">Search in <a href=${link('explore')}>Explore</a>, and choose “Create monitor”.</p>`}
      <${Table} label="Monitors">
        ${value?.hits.hits.map(({_id: id, _source: {name, enabled, schedule}}) => html`
          <tr key=${id}>
            <td>${name} ${!enabled && html`<${Badge}>disabled<//>`}</td>
            <td>${scheduleOf(schedule)}</td>
            <td class="number">
              ${may(`DELETE /${MONITORS}/{id}`) && html`
                <${Action} name="Delete" title="Delete ${name}" tone="danger" onChange=${onChange}
                  request=${() => ({method: 'DELETE', path: `${MONITORS}/${encodeURIComponent(id)}`})}><p>Its alerts end without a message.</p><//>`}
            </td>
          </tr>`)}
      <//>
    </section>`;
}

export default function AlertsView({parameters}) {
  const [version, setVersion] = useState(0), [ticks, setTicks] = useState(0);
  const reload = () => setVersion(before => before + 1);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || setTicks(before => before + 1), REFRESH_MILLIS);
    return () => clearInterval(timer);
  }, []);
  const state = parameters.get('state') ?? 'ALL';
  const request = get(`${MONITORS}/alerts?${new URLSearchParams({alertState: state, sortString: 'start_time', sortOrder: 'desc', size: SHOWN_ROWS})}`);
  return html`
    <h1>Alerts</h1>
    <${Alerts} request=${request} state=${state} version=${version + ticks} onChange=${reload} />
    ${may(`POST /${MONITORS}/_search`) && html`<${Monitors} version=${version} onChange=${reload} />`}
    <${Channels} version=${version} onChange=${reload} />
    <${Requests} requests=${[request]} />`;
}
