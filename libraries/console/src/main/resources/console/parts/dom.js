// Templates, hooks and the small components that all views share.
import {h} from 'preact';
import {useEffect, useLayoutEffect, useRef, useState} from 'preact/hooks';
import htm from 'htm';
import {send, stringify} from './api.js';

export {useEffect, useLayoutEffect, useMemo, useRef, useState} from 'preact/hooks';
export const html = htm.bind(h);

/** The state of a view is in the fragment of the URL, so that a link restores it. */
export const link = (view, parameters) => `#/${view}?${new URLSearchParams(parameters)}`.replace(/\?$/, '');

/** Renders again after each such event of the window, and returns their number. */
export function useEvent(name) {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const listener = () => setCount(before => before + 1);
    addEventListener(name, listener);
    return () => removeEventListener(name, listener);
  }, []);
  return count;
}

/** Runs load(signal) whenever the keys change, and cancels the last run. The last value stays until the next one arrives. */
export function useLoad(load, keys) {
  const [state, setState] = useState({isLoading: true});
  useLayoutEffect(() => { // useEffect would wait for the next frame
    const run = new AbortController();
    setState(before => ({...before, isLoading: true}));
    Promise.resolve(load(run.signal)).then(
      value => run.signal.aborted || setState({value}),
      error => run.signal.aborted || setState({error}));
    return () => run.abort();
  }, keys);
  return state;
}

/** Sends the request unless it is falsy, and again when it or the version changes. */
export const useResponse = (request, version) => useLoad(signal => (request ? send(request, signal) : undefined), [stringify(request), version]);

export const Failure = ({error}) => error && html`<p class="failure" role="alert">${error.message}</p>`;

export const Badge = ({tone = '', children}) => html`<span class="badge ${tone}">${children}</span>`;

/** A table that scrolls sideways on a narrow screen. */
export const Table = ({label, children}) => html`<div class="scroll" tabindex="0" role="group" aria-label=${label}><table>${children}</table></div>`;

/** A header that sorts its column. The order is asc, desc or missing. */
export const SortHeader = ({order, onSort, isNumber, children}) => html`
  <th class=${isNumber && 'number'} aria-sort=${{asc: 'ascending', desc: 'descending'}[order]}>
    <button class="plain" onClick=${onSort}>${children}${order && (order === 'asc' ? ' ↑' : ' ↓')}</button>
  </th>`;

export function Dialog({title, onClose, children}) {
  const dialog = useRef();
  useEffect(() => {
    const opener = document.activeElement;
    dialog.current.showModal();
    return () => opener.focus();
  }, []);
  return html`
    <dialog ref=${dialog} onClose=${onClose} aria-label=${title}>
      <header><h2>${title}</h2><button class="quiet" aria-label="Close" onClick=${onClose}>✕</button></header>
      ${children}
    </dialog>`;
}

export function Copy({text, children}) {
  const [isCopied, setCopied] = useState(false);
  async function copy({currentTarget: button}) {
    if (navigator.clipboard) {
      await navigator.clipboard.writeText(text());
    } else { // browsers offer the clipboard only to pages with TLS and to localhost
      const area = Object.assign(document.createElement('textarea'), {value: text()});
      button.after(area);
      area.select();
      document.execCommand('copy');
      area.remove();
      button.focus();
    }
    setCopied(true);
    setTimeout(() => setCopied(false), 1500);
  }
  return html`<button type="button" aria-live="polite" onClick=${copy}>${isCopied ? 'Copied' : children}</button>`;
}
