// Starts a rebuild of an index, and shows its progress.
import {Action, ActionDialog} from '../parts/action.js';
import {indexPath, parse, post, pretty, send, stringify} from '../parts/api.js';
import {Badge, Failure, Table, html, useLayoutEffect, useLoad, useState} from '../parts/dom.js';
import {bytes, counted, number, timeSpan} from '../parts/format.js';

const POLL_MILLIS = 1000;
const SHOWN_REJECTIONS = 10;

const PHASES = {
  copying: {text: 'The cluster copies the documents into a new index.'},
  blocked: {tone: 'yellow', text: 'The switch waits until you change or delete the rejected documents.'},
  ready: {tone: 'green', text: 'The new index follows the writes, and waits for your switch.'},
  switching: {text: 'The switch is under way. It waits for the new replicas, and for a running snapshot.'},
  done: {tone: 'green', text: 'The index has its new mapping and settings.'},
  failed: {tone: 'red', text: 'The index is unchanged.'},
};

export const isRunning = status => Boolean(status) && status.phase !== 'done' && status.phase !== 'failed';

/** Polls the status while a rebuild runs. Call reload after each action. A rebuild that was done before the page opened has no status. */
export function useRebuild(request, onDone) {
  const [state, setState] = useState({});
  const [actions, setActions] = useState(0);
  useLayoutEffect(() => {
    if (!request) return undefined;
    const run = new AbortController();
    let wasRunning = actions > 0; // a small index is done before the first poll
    async function poll() {
      const [status] = (await send(request, run.signal)).rebuilds;
      const isDone = status?.phase === 'done';
      setState(isDone && !wasRunning ? {} : {status});
      if (isDone && wasRunning) onDone();
      wasRunning = isRunning(status);
    }
    (async () => {
      do {
        await poll().catch(error => run.signal.aborted || setState(before => ({...before, error})));
        await new Promise(resolve => setTimeout(resolve, POLL_MILLIS));
      } while (wasRunning && !run.signal.aborted);
    })();
    return () => run.abort();
  }, [stringify(request), actions]);
  return {...state, reload: () => setActions(before => before + 1)};
}

const Rejected = ({rejected = []}) => rejected.length > 0 && html`
  <${Table} label="Rejected documents">
    <tr><th>${counted(rejected.length, 'rejected document')}</th><th>Reason</th></tr>
    ${rejected.slice(0, SHOWN_REJECTIONS).map(each => html`<tr><td>${each._id}</td><td>${each.reason}</td></tr>`)}
    ${rejected.length > SHOWN_REJECTIONS && html`<tr><td class="muted" colspan="2">and ${number(rejected.length - SHOWN_REJECTIONS)} more</td></tr>`}
  <//>`;

function Progress({status: {phase, copied_documents: copied, total_documents: total, lag, time_left_in_millis: left}}) {
  const facts = [`${number(copied)} of ${counted(total, 'document')}`, lag > 0 && `${counted(lag, 'change')} behind`, left > 0 && `about ${timeSpan(left)} left`];
  return html`
    <progress aria-label="Copied documents" value=${phase === 'copying' ? copied / Math.max(1, total) : 1} />
    <p class="muted">${facts.filter(Boolean).join(', ')}</p>`;
}

export function RebuildStatus({name, status, error, reload}) {
  if (!status) return html`<${Failure} error=${error} />`;
  const {tone, text} = PHASES[status.phase] ?? {};
  return html`
    <section class="card rebuild">
      <header class="row spread">
        <h2 aria-live="polite">Rebuild <${Badge} tone=${tone}>${status.phase}<//></h2>
        ${isRunning(status) && html`
          <div class="row">
            ${status.switch === 'manual' && html`
              <${Action} name="Switch" title="Switch ${name} to the new index" tone="primary" onChange=${reload}
                request=${() => post(indexPath(name, '/_rebuild/_switch?wait_for_completion=false'))}>
                <p>The new index gets the name as soon as it has all documents. Writes wait during the switch. The way back is another rebuild.</p>
              <//>`}
            <${Action} name="Cancel rebuild" title="Cancel the rebuild of ${name}" tone="danger" onChange=${reload}
              request=${() => ({method: 'DELETE', path: indexPath(name, '/_rebuild')})}>
              <p>The cluster deletes the new index. The present one is unchanged.</p>
            <//>
          </div>`}
      </header>
      <p>${text} ${status.failure && `The rebuild has ended: ${status.failure}`}</p>
      ${isRunning(status) && html`<${Progress} status=${status} />`}
      <${Failure} error=${error ?? (status.last_error && new Error(`The rebuild retries after a failure: ${status.last_error}`))} />
      <${Rejected} rejected=${status.rejected} />
    </section>`;
}

const DryRun = ({result}) => html`
  <div class="dry-run stack" role="status">
    <p>The rebuild takes about <b>${timeSpan(result.estimated_time_in_millis)}</b>. The new index needs about <b>${bytes(result.estimated_size_in_bytes)}</b> with replicas.</p>
    <p>The dry run has tried ${number(result.sampled_documents)} of ${counted(result.total_documents, 'document')}${result.rejected.length === 0 && ', and rejected none'}.</p>
    ${result.warnings.map(warning => html`<p><${Badge} tone="yellow">Warning<//> ${warning}</p>`)}
    <${Rejected} rejected=${result.rejected} />
  </div>`;

function parseBody(text) {
  try {
    return {body: parse(text)};
  } catch (error) {
    return {error};
  }
}

/** The switch begins as manual, because only another rebuild undoes it. */
export function RebuildDialog({name, draft, onChange, onClose}) {
  const [text, setText] = useState(() => pretty({...draft, switch: 'manual'}));
  const [tried, setTried] = useState();
  const {body, error} = parseBody(text);
  const dryRun = useLoad(signal => tried && send(post(indexPath(name, '/_rebuild?dry_run=true'), tried.body), signal), [tried]);
  const isTrying = Boolean(tried && dryRun.isLoading); // the cluster refuses a second rebuild meanwhile
  const isCurrent = !isTrying && tried?.text === text;
  return html`
    <${ActionDialog} name="Start" title="Rebuild ${name}" request=${() => post(indexPath(name, '/_rebuild?wait_for_completion=false'), body)}
      isValid=${() => !error && !isTrying} onChange=${onChange} onClose=${onClose}>
      <p>The cluster copies the documents into a new index while clients go on. A named field replaces its definition, and <code>null</code> removes it.</p>
      <label>Body<textarea rows="8" autofocus spellcheck=${false} autocapitalize="none" value=${text} onInput=${event => setText(event.target.value)} /></label>
      <${Failure} error=${error} />
      <p><button type="button" disabled=${error || isTrying} onClick=${() => setTried({text, body})}>${isTrying ? 'Dry run is running…' : 'Dry run'}</button></p>
      ${isCurrent && (dryRun.value ? html`<${DryRun} result=${dryRun.value} />` : html`<${Failure} error=${dryRun.error} />`)}
    <//>`;
}
