// What changes an index. Each action shows its request before it sends it.
import {indexPath, may, post, send} from '../parts/api.js';
import {Dialog, Failure, html, useState} from '../parts/dom.js';
import {Request} from '../parts/requests.js';

/** request(inputs) and isValid(inputs) get the values of the children by their names. */
function Action({name, title, tone = '', request, isValid = () => true, onChange, children}) {
  const [inputs, setInputs] = useState(); // undefined: the dialog is closed
  const [status, setStatus] = useState({});
  function open() {
    setInputs({});
    setStatus({});
  }
  function submit(event) {
    event.preventDefault();
    setStatus({isSending: true});
    send(request(inputs)).then(() => {
      setInputs();
      onChange();
    }, error => setStatus({error}));
  }
  return html`
    <button class=${tone} onClick=${open}>${name}</button>
    ${inputs && html`
      <${Dialog} title=${title} onClose=${() => setInputs()}>
        <form onSubmit=${submit} onInput=${event => setInputs(Object.fromEntries(new FormData(event.currentTarget)))}>
          ${children}
          <${Request} request=${request(inputs)} />
          <${Failure} error=${status.error} />
          <button class="primary ${tone}" disabled=${status.isSending || !isValid(inputs)}>${name}</button>
        </form>
      <//>`}`;
}

export function CreateIndex({onChange}) {
  const request = ({index = '', shards, replicas}) =>
    ({method: 'PUT', path: indexPath(index), body: {settings: {number_of_shards: Number(shards || 1), number_of_replicas: Number(replicas || 1)}}});
  return html`
    <${Action} name="Create index" title="Create an index" tone="primary" request=${request} isValid=${({index}) => /^[^_]/.test(index ?? '')} onChange=${onChange}>
      <label>Name<input name="index" autofocus autocomplete="off" autocapitalize="none" /></label>
      <div class="row">
        <label>Shards<input name="shards" type="number" min="1" placeholder="1" /></label>
        <label>Replicas<input name="replicas" type="number" min="0" placeholder="1" /></label>
      </div>
    <//>`;
}

export function IndexActions({index: {name, isClosed}, onChange}) {
  const simple = (verb, api, effect) => may(`POST /{index}/${api}`) && html`
    <${Action} name=${verb} title="${verb} ${name}" request=${() => post(indexPath(name, `/${api}`))} onChange=${onChange}><p>${effect}</p><//>`;
  return html`
    ${!isClosed && simple('Refresh', '_refresh', 'All writes become visible to searches.')}
    ${isClosed ? simple('Open', '_open', 'The index accepts searches and writes again.')
      : simple('Close', '_close', 'The index keeps its data, but rejects searches and writes until you open it.')}
    ${may('DELETE /{index}') && html`
      <${Action} name="Delete" title="Delete ${name}" tone="danger" request=${() => ({method: 'DELETE', path: indexPath(name)})}
        isValid=${inputs => inputs.index === name} onChange=${onChange}>
        <p>The documents are lost, unless a snapshot has them.</p>
        <label>Type the name of the index<input name="index" autofocus autocomplete="off" autocapitalize="none" /></label>
      <//>`}`;
}
