// The receivers of messages.
import {Action} from '../parts/action.js';
import {get, may, post, send} from '../parts/api.js';
import {Failure, Table, html, useResponse, useState} from '../parts/dom.js';

const NOTIFICATIONS = '_plugins/_notifications';
const TYPES = {email: 'Mail', slack: 'Slack', microsoft_teams: 'Microsoft Teams', alertmanager: 'Alertmanager', webhook: 'Webhook'};

/** Its value has a channel_list. */
export const useChannels = version => useResponse(may(`GET /${NOTIFICATIONS}/channels`) && get(`${NOTIFICATIONS}/channels`), version);

/** A new mail server gets its id from its values, because the channel names it. So a corrected one has another id. */
function creation({name = '', type = 'email', url = '', to = '', from = '', host = '', port, method = 'start_tls'}, account) {
  const config = (kind, details, id) => post(`${NOTIFICATIONS}/configs`, {config_id: id, config: {name: id ?? name, config_type: kind, [kind]: details}});
  if (type !== 'email') return config(type, {url});
  const id = account || [host, port || 587, method, from].join().toLowerCase().replace(/[^a-z0-9]+/g, '_');
  const channel = config('email', {email_account_id: id, recipient_list: to.split(/[\s,]+/).filter(Boolean).map(recipient => ({recipient}))});
  return account ? channel : [config('smtp_account', {host, port: Number(port || 587), method, from_address: from}, id), channel];
}

export function CreateChannel({onChange}) {
  const [version, setVersion] = useState(0);
  const listed = useResponse(may(`GET /${NOTIFICATIONS}/configs`) && get(`${NOTIFICATIONS}/configs?config_type=smtp_account`), version);
  const accounts = listed.value?.config_list.map(each => each.config_id) ?? [];
  const accountOf = inputs => inputs.account ?? accounts[0];
  const mail = inputs => html`
    <label>Recipients<input name="to" required placeholder="ops@example.com" /></label>
    ${accounts.length > 0 && html`
      <label>Mail server<select name="account">${accounts.map(id => html`<option>${id}</option>`)}<option value="">A new one</option></select></label>`}
    ${!accountOf(inputs) && html`
      <div class="row">
        <label>SMTP host<input name="host" required autocapitalize="none" /></label>
        <label>Port<input name="port" type="number" min="1" placeholder="587" /></label>
        <label>Encryption<select name="method"><option value="start_tls">STARTTLS</option><option value="ssl">TLS</option><option value="none">None</option></select></label>
      </div>
      <label>Sender<input name="from" type="email" required placeholder="diagon@example.com" /></label>`}`;
  const form = inputs => html`
    <div class="row">
      <label>Name<input name="name" required autofocus autocomplete="off" /></label>
      <label>Type<select name="type">${Object.entries(TYPES).map(([type, title]) => html`<option value=${type}>${title}</option>`)}</select></label>
    </div>
    ${(inputs.type ?? 'email') === 'email' ? mail(inputs) : html`<label>URL<input name="url" type="url" required /></label>`}`;
  function changed() {
    setVersion(version + 1);
    onChange();
  }
  return may(`POST /${NOTIFICATIONS}/configs`) && html`
    <${Action} name="Create channel" title="Create a channel" request=${inputs => creation(inputs, accountOf(inputs))} onChange=${changed} children=${form} />`;
}

export function Channels({version, onChange}) {
  const {value, error} = useChannels(version);
  const [tested, setTested] = useState({});
  function test(id) {
    setTested({id, text: 'Sending…'});
    send(post(`${NOTIFICATIONS}/feature/test/${encodeURIComponent(id)}`)).then(() => setTested({id, text: 'Sent'}), failure => setTested({failure}));
  }
  return (value || error) && html`
    <section class="card channels">
      <header class="row spread"><h2>Channels</h2><${CreateChannel} onChange=${onChange} /></header>
      <${Failure} error=${error ?? tested.failure} />
      ${value?.channel_list.length === 0 && html`<p class="muted">A channel gets the messages of monitors.</p>`}
      <${Table} label="Channels">
        ${value?.channel_list.map(({config_id: id, name, config_type: type}) => html`
          <tr key=${id}>
            <td>${name}</td>
            <td>${TYPES[type] ?? type}</td>
            <td class="number">
              ${may(`POST /${NOTIFICATIONS}/feature/test/{id}`) && html`<button aria-live="polite" onClick=${() => test(id)}>${tested.id === id ? tested.text : 'Send a test'}</button>`}
              ${may(`DELETE /${NOTIFICATIONS}/configs/{id}`) && html`
                <${Action} name="Delete" title="Delete ${name}" tone="danger" onChange=${onChange}
                  request=${() => ({method: 'DELETE', path: `${NOTIFICATIONS}/configs/${encodeURIComponent(id)}`})} />`}
            </td>
          </tr>`)}
      <//>
    </section>`;
}
