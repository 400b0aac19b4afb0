// A button that changes the cluster. Its dialog shows the request before it sends it.
import {send} from './api.js';
import {Dialog, Failure, html, useState} from './dom.js';
import {Request} from './requests.js';

/** request, isValid and children may be functions of the values in the form, by their names. request may return a list, which is sent in its order. */
export function ActionDialog({name, title, tone = '', request, isValid = () => true, onChange, onClose, children}) {
  const [inputs, setInputs] = useState({});
  const [status, setStatus] = useState({});
  function submit(event) {
    event.preventDefault();
    setStatus({isSending: true});
    const requests = [request(inputs)].flat();
    requests.reduce((before, next) => before.then(() => send(next)), Promise.resolve()).then(() => {
      onClose();
      onChange();
    }, error => {
      setStatus({error});
      if (requests.length > 1) onChange(); // the first ones may have passed
    });
  }
  return html`
    <${Dialog} title=${title} onClose=${onClose}>
      <form onSubmit=${submit} onInput=${event => setInputs(Object.fromEntries(new FormData(event.currentTarget)))}>
        ${typeof children === 'function' ? children(inputs) : children}
        ${[request(inputs)].flat().map(each => html`<${Request} request=${each} />`)}
        <footer>
          <${Failure} error=${status.error} />
          <button class="primary ${tone}" disabled=${status.isSending || !isValid(inputs)}>${name}</button>
        </footer>
      </form>
    <//>`;
}

/** Takes the properties of ActionDialog. */
export function Action(properties) {
  const [isOpen, setOpen] = useState(false);
  return html`
    <button class=${properties.tone} onClick=${() => setOpen(true)}>${properties.name}</button>
    ${isOpen && html`<${ActionDialog} ...${properties} onClose=${() => setOpen(false)} />`}`;
}
