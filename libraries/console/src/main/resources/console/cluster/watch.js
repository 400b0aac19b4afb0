// Follows the cluster. An idle cluster gets only small requests: the routing table is read again when the version of the state changes.
import {get, may, send} from '../parts/api.js';
import {useLayoutEffect, useState} from '../parts/dom.js';

const POLL_MILLIS = 2500;
const SAMPLE_MILLIS = 10_000; // reading the samples calls every data node
export const HISTORY_MILLIS = 10 * 60 * 1000;

const VERSION = get('_cluster/state/version?local=true');
export const HEALTH = get('_cluster/health?local=true');
export const NODES = get('_nodes?filter_path=nodes.*.name,nodes.*.roles,nodes.*.attributes');
export const ROUTING = get('_cluster/state/cluster_manager_node,routing_table?local=true&filter_path=-**.allocation_id,-**.unassigned_info');
export const RECOVERIES = get('_cat/recovery?active_only=true&format=json');
const WATERMARKS = get('_cluster/settings?include_defaults=true&flat_settings=true&filter_path=*.*watermark*');

async function readState(before, signal) {
  const [{nodes = {}}, routing, settings] = await Promise.all([
    send(NODES, signal), send(ROUTING, signal), may('GET /_cluster/settings') ? send(WATERMARKS, signal) : {}]);
  const present = Object.entries(nodes).map(([id, node]) => ({id, ...node, roles: node.roles ?? []}));
  // The cluster forgets a node that has left. Coordinators and search nodes come and go without consequences.
  const left = (before.nodes ?? [])
    .filter(node => node.roles.some(role => role !== 'search') && !present.some(other => other.name === node.name))
    .map(node => ({leftMillis: Date.now(), ...node}))
    .filter(node => Date.now() - node.leftMillis < HISTORY_MILLIS);
  return {
    nodes: [...present, ...left].sort((a, b) => a.name.length - b.name.length || (a.name < b.name ? -1 : 1)),
    leader: routing.cluster_manager_node,
    copies: Object.values(routing.routing_table?.indices ?? {}).flatMap(index => Object.values(index.shards).flat()),
    watermarks: {...settings.defaults, ...settings.persistent, ...settings.transient},
  };
}

async function readSamples({samples: known = {}, silent = []}, signal) {
  // A node may take its sample a moment after the others, so the last interval is read twice.
  const newest = Math.max(0, ...Object.values(known).map(samples => samples.at(-1)?.millis ?? 0));
  const after = silent.length > 0 ? 0 : Math.max(0, newest - SAMPLE_MILLIS);
  const response = await send(get(`_console/samples?after=${after}`), signal);
  const merged = id => [...(known[id] ?? []).filter(sample => !response[id]?.some(other => other.millis === sample.millis)), ...(response[id] ?? [])]
    .filter(sample => sample.millis > newest - HISTORY_MILLIS)
    .sort((a, b) => a.millis - b.millis);
  return {
    samples: Object.fromEntries(Object.keys({...known, ...response}).map(id => [id, merged(id)])),
    silent: Object.keys(response).filter(id => response[id] === null),
  };
}

/** Publishes each part when it arrives, so that a node that hangs delays only the plots. */
async function poll(before, isSampleDue, signal, publish) {
  const {version} = await send(VERSION, signal);
  const hasChanged = version !== before.version;
  if (hasChanged || isSampleDue) {
    const [health, state] = await Promise.all([send(HEALTH, signal), hasChanged && readState(before, signal)]);
    before = publish({version, health, ...state, error: undefined});
  }
  const isMoving = before.copies.some(copy => copy.state === 'INITIALIZING' || copy.state === 'RELOCATING');
  await Promise.all([
    isSampleDue && may('GET /_console/samples') && readSamples(before, signal).then(publish),
    isMoving && may('GET /_cat/recovery') ? send(RECOVERIES, signal).then(recoveries => publish({recoveries})) : before.recoveries && publish({recoveries: undefined}),
  ]);
}

/** The newest that is known of the cluster. A hidden page sends no requests. */
export function useCluster() {
  const [cluster, setCluster] = useState({});
  useLayoutEffect(() => {
    const watch = new AbortController();
    let known = {};
    function publish(change) {
      setCluster(known = {...known, ...change});
      return known;
    }
    (async () => {
      for (let round = 0; !watch.signal.aborted; round++) {
        if (!document.hidden || round === 0) {
          await poll(known, round % (SAMPLE_MILLIS / POLL_MILLIS) === 0, watch.signal, publish).catch(error => publish({error}));
        }
        await new Promise(resolve => setTimeout(resolve, POLL_MILLIS));
      }
    })();
    return () => watch.abort();
  }, []);
  return cluster;
}
