import {api, asCurl, exchange, reasonOf} from '../parts/api.js';
import {Copy, html, link, useLayoutEffect, useRef, useState} from '../parts/dom.js';
import {forgetNames} from './completion.js';
import {createEditor} from './editor.js';
import {placeInQuery} from './languages.js';
import {Response} from './response.js';
import {placeOf} from './sheet.js';

const WELCOME = `# Ctrl+Enter sends the request at the cursor, or all selected ones.
# Ctrl+Space completes paths, keywords and field names.

GET /_search
{
  "query": {"match_all": {}},
  # "profile": true,
  "size": 3
}

GET /_cat/indices?v

PUT /books/_doc/1?refresh=true
{"title": "A Tale of Two Cities", "year": 1859}

POST /_plugins/_sql
{"query": """SELECT title, year FROM books ORDER BY year LIMIT 10"""}

POST /_plugins/_ppl
{"query": """source=books | stats count() by span(year, 10)"""}
`;

/** With security, the sheet is gone when the tab closes, because requests may contain passwords. */
const storage = () => (api.user ? sessionStorage : localStorage);
const storageKey = () => `diagon.sheet.${api.user}`;

/** Sends the requests one after the other, and stops at the first that fails. */
async function sendAll(editor, signal, show) {
  const sheet = editor.sheet(), results = [];
  editor.mark([]);
  for (const request of editor.chosen()) {
    const result = request.error ? {error: request.error} : await exchange(request, signal).catch(error => ({error}));
    if (signal.aborted) return;
    results.push({request, ...result});
    show([...results]);
    if (request.method !== 'GET') forgetNames();
    if (result.json?.error && editor.sheet() === sheet) editor.mark([placeInQuery(sheet, request, reasonOf(result)) ?? placeOf(request, result.json.error, reasonOf(result))]);
    if (result.error || result.json?.error) return;
  }
}

export default function QueriesView({parameters}) {
  const element = useRef(), editor = useRef(), running = useRef();
  const [results, setResults] = useState([]);
  const [isBusy, setBusy] = useState(false);
  async function send() {
    running.current?.abort();
    const run = running.current = new AbortController();
    setResults([]);
    setBusy(true);
    await sendAll(editor.current, run.signal, setResults);
    if (!run.signal.aborted) setBusy(false);
  }
  useLayoutEffect(() => {
    // A link only adds its request to the sheet. The user sends it.
    const added = parameters.get('add'), saved = storage().getItem(storageKey()) ?? WELCOME;
    const sheet = added ? `${saved.trimEnd()}\n\n${added}\n` : saved;
    const onChange = text => storage().setItem(storageKey(), text);
    editor.current = createEditor(element.current, sheet, added ? sheet.length - 1 : 0, {onChange, onSend: send});
    if (added) {
      onChange(sheet);
      history.replaceState(null, '', link('queries'));
    }
    return () => {
      running.current?.abort();
      editor.current.destroy();
    };
  }, []);
  return html`
    <h1 class="hidden">Queries</h1>
    <section class="card sheet">
      <header class="row spread">
        <div class="row"><button class="primary" onClick=${send}>Send</button><span class="muted">Ctrl+Enter</span></div>
        <${Copy} text=${() => editor.current.chosen().map(asCurl).join('\n')}>Copy as curl<//>
      </header>
      <div class="editor" ref=${element} />
    </section>
    <section class="card responses" aria-label="Responses" aria-busy=${isBusy} tabindex="0">
      ${results.map(result => html`<${Response} key=${result.request} ...${result} />`)}
      ${results.length === 0 && html`<p class="empty">${isBusy ? 'Waiting for the response…' : 'The responses appear here.'}</p>`}
    </section>`;
}
