// A button that changes the cluster. Its dialog shows the request before it sends it.
import {send} from './api.js';
import {Dialog, Failure, html, useState} from './dom.js';
import {Request} from './requests.js';

/** request, isValid and children may be functions of the values in the form, by their names. request may return a list, which is sent in its order. */
export function Action({name, title, tone = '', request, isValid = () => true, onChange, children}) {
  const [inputs, setInputs] = useState(); // undefined: the dialog is closed
  const [status, setStatus] = useState({});
  function open() {
    setInputs({});
    setStatus({});
  }
  function submit(event) {
    event.preventDefault();
    setStatus({isSending: true});
    const requests = [request(inputs)].flat();
    requests.reduce((before, next) => before.then(() => send(next)), Promise.resolve()).then(() => {
      setInputs();
      onChange();
    }, error => {
      setStatus({error});
      if (requests.length > 1) onChange(); // the first ones may have passed
    });
  }
  return html`
    <button class=${tone} onClick=${open}>${name}</button>
    ${inputs && html`
      <${Dialog} title=${title} onClose=${() => setInputs()}>
        <form onSubmit=${submit} onInput=${event => setInputs(Object.fromEntries(new FormData(event.currentTarget)))}>
          ${typeof children === 'function' ? children(inputs) : children}
          ${[request(inputs)].flat().map(each => html`<${Request} request=${each} />`)}
          <footer>
            <${Failure} error=${status.error} />
            <button class="primary ${tone}" disabled=${status.isSending || !isValid(inputs)}>${name}</button>
          </footer>
        </form>
      <//>`}`;
}
