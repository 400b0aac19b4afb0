// Follows the new hits of a search with _tail.
import {send, stringify} from '../parts/api.js';
import {html, useLayoutEffect, useState} from '../parts/dom.js';
import {counted} from '../parts/format.js';
import {LIVE_HITS} from './search.js';

const PAUSE_MILLIS = 500; // a busy index would otherwise get a request for each refresh of each shard
const RETRY_MILLIS = 5000;
const START = {hits: [], count: 0};

/** The first request does not wait, so that a cursor exists before any failure. A retry sends the same cursor, and loses no hit. */
async function follow(request, signal, publish) {
  let {hits, count} = START, since;
  while (!signal.aborted) {
    let pause = RETRY_MILLIS;
    try {
      const page = await send(since ? {...request, body: {...request.body, since}} : {...request, path: request.path.split('?')[0]}, signal);
      // An updated document is a new hit, so its id is no key.
      hits = [...page.hits.map((hit, i) => ({...hit, key: count + i})).reverse(), ...hits].slice(0, LIVE_HITS);
      count += page.hits.length;
      since = page.cursor;
      pause = page.has_more ? 0 : PAUSE_MILLIS;
      publish({hits, count, isFollowing: true, isBehind: page.has_more});
    } catch (error) {
      publish({hits, count, error: new Error(`New hits are not available. The console tries again every ${RETRY_MILLIS / 1000} seconds: ${error.message}`)});
    }
    await new Promise(resolve => setTimeout(resolve, pause));
  }
}

/** The latest hits, the newest first. Starts again when the request changes. Returns nothing for a falsy request. */
export function useTail(request) {
  const [tail, setTail] = useState(START);
  useLayoutEffect(() => {
    if (!request) return undefined;
    const run = new AbortController();
    follow(request, run.signal, next => run.signal.aborted || setTail(next));
    return () => {
      run.abort();
      setTail(START);
    };
  }, [stringify(request)]);
  return request ? tail : undefined;
}

export function TailTitle({tail: {hits, count, isBehind}}) {
  const notes = [count > hits.length && `the last ${hits.length} are shown`, isBehind && 'more are waiting'].filter(Boolean);
  return html`<h2>${counted(count, 'new hit')} <span class="muted">${notes.join(', ')}</span></h2>`;
}
