// What changes an index.
import {Action} from '../parts/action.js';
import {indexPath, may, post} from '../parts/api.js';
import {html} from '../parts/dom.js';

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
