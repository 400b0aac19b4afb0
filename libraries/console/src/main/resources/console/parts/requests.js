import {asCurl, asText} from './api.js';
import {Copy, html, link} from './dom.js';

export const Request = ({request}) => html`
  <div class="request">
    <pre tabindex="0">${asText(request)}</pre>
    <div class="row">
      <${Copy} text=${() => asCurl(request)}>Copy as curl<//>
      <a class="button" href=${link('queries', {add: asText(request)})}>Open in Queries</a>
    </div>
  </div>`;

/** The requests that a view has sent. Falsy ones are left out. */
export const Requests = ({requests}) => html`
  <details class="requests">
    <summary>Requests of this view</summary>
    ${requests.filter(Boolean).map(request => html`<${Request} request=${request} />`)}
  </details>`;
