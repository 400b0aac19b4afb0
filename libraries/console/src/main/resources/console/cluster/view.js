import {Failure, html} from '../parts/dom.js';
import {counted} from '../parts/format.js';
import {Requests} from '../parts/requests.js';
import {Load} from './load.js';
import {Problems} from './problems.js';
import {Recoveries, ShardMap} from './shards.js';
import {HEALTH, NODES, RECOVERIES, ROUTING, useCluster} from './watch.js';

/** Uses only the health, because the routing table lacks the indices that the user may not see. */
function sentence({health, error, silent = []}) {
  const missing = health.unassigned_shards + health.initializing_shards;
  const nodes = counted(health.number_of_data_nodes, 'data node');
  if (error) return 'The health of the cluster is not known.';
  if (!health.discovered_cluster_manager) return 'No master responds, so the health is not known.';
  if (health.status === 'red') return `Some data is not available: ${counted(missing, 'shard is', 'shards are')} not started.`;
  if (health.status === 'yellow') return `All data is available, but ${counted(missing, 'replica is', 'replicas are')} missing.`;
  if (silent.length > 0) return `All shards are assigned, but ${counted(silent.length, 'data node does', 'data nodes do')} not respond.`;
  return health.active_shards === 0 ? `The cluster has ${nodes} and no index yet.` : `All is well: ${counted(health.active_shards, 'shard runs', 'shards run')} on ${nodes}.`;
}

export default function ClusterView() {
  const cluster = useCluster();
  const {health, error} = cluster;
  if (!health) return html`<${Failure} error=${error} />`;
  const isKnown = !error && health.discovered_cluster_manager;
  return html`
    <${Failure} error=${error && new Error(`${error.message} This page shows the last known state.`)} />
    <header class="health ${isKnown ? health.status : 'red'}">
      <p class="muted"><i class="dot" />${health.cluster_name} ${isKnown ? 'is' : 'was last'} ${health.status}</p>
      <h1 aria-live="polite">${sentence(cluster)}</h1>
    </header>
    <${Problems} cluster=${cluster} />
    <${Load} samples=${cluster.samples} />
    <${Recoveries} recoveries=${cluster.recoveries} />
    <${ShardMap} cluster=${cluster} />
    <${Requests} requests=${[HEALTH, NODES, ROUTING, cluster.recoveries && RECOVERIES]} />`;
}
