import {stringify} from './api.js';
import {html, useState} from './dom.js';
import {counted} from './format.js';

const PAGE = 100;

/** A JSON value as a tree. The first `open` levels are unfolded; in an array, only the first element is. Folded parts are not rendered. */
export const Json = ({value, open}) => html`<div class="json"><${Member} value=${value} open=${open} /></div>`;

function Member({name, value, open}) {
  const [isOpen, setOpen] = useState(open > 0);
  const [shown, setShown] = useState(PAGE);
  const key = name !== undefined && html`<span class="key">${stringify(name)}</span>: `;
  const entries = value !== null && typeof value === 'object' ? Object.entries(value) : [];
  const isArray = Array.isArray(value);
  if (entries.length === 0 || (isArray && entries.length <= 5 && value.every(each => typeof each !== 'object'))) {
    return html`<div>${key}<span class=${typeof (isArray ? value[0] : value) === 'string' ? 'string' : 'literal'}>${stringify(value)}</span></div>`;
  }
  const [start, end] = isArray ? '[]' : '{}';
  const preview = isArray ? counted(entries.length, 'element') : entries.slice(0, 4).map(([each]) => each).join(', ') + (entries.length > 4 ? ', …' : '');
  return html`
    <details open=${isOpen} onToggle=${event => setOpen(event.currentTarget.open)}>
      <summary>${key}${start}${!isOpen && html` <span class="muted">${preview}</span> ${end}`}</summary>
      ${isOpen && html`
        <div class="members">
          ${entries.slice(0, shown).map(([each, member], i) => html`
            <${Member} name=${isArray ? undefined : each} value=${member} open=${isArray && i > 0 ? 0 : open - 1} />`)}
          ${entries.length > shown && html`<button onClick=${() => setShown(shown + 10 * PAGE)}>Show more of ${entries.length}</button>`}
        </div>
        ${end}`}
    </details>`;
}
