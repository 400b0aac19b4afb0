// The map of nodes and their shard copies, and the copies that are being built.
import {may, post} from '../parts/api.js';
import {Badge, Dialog, Failure, Table, html, link, useResponse, useState} from '../parts/dom.js';
import {bytes, compact, counted, number, percent} from '../parts/format.js';
import {Request} from '../parts/requests.js';

/** A node shows at most this many tiles, those that are not started first. */
const MAX_TILES = 600;

const nameOf = copy => `${copy.index} shard ${copy.shard}, ${copy.primary ? 'primary' : copy.searchOnly ? 'search replica' : 'replica'}`;
const explainRequest = ({index, shard, primary, node}) => post('_cluster/allocation/explain', {index, shard, primary, ...(node && {current_node: node})});

/** Why a copy is where it is, in the words of the master. */
export function Explanation({copy, version}) {
  const {value: answer, error} = useResponse(may('POST /_cluster/allocation/explain') && explainRequest(copy), version);
  if (!answer) return html`<${Failure} error=${error} />`;
  const cause = answer.unassigned_info;
  const refusals = (answer.node_allocation_decisions ?? []).flatMap(node =>
    node.deciders.filter(decider => decider.decision !== 'YES').map(decider => html`<li><b>${node.node_name}</b>: ${decider.explanation}</li>`));
  return html`
    <p class="explanation">
      <b>${nameOf(copy)}</b>: ${answer.allocate_explanation ?? answer.move_explanation ?? answer.rebalance_explanation ?? answer.explanation}
      ${cause && html` <span class="muted">(${cause.details ?? cause.reason})</span>`}
    </p>
    ${refusals.length > 0 && html`<ul class="muted">${refusals.slice(0, 5)}</ul>`}`;
}

/** The tiles of a node are one stop of the tab key. The arrow keys move between them. */
function Tiles({copies, onPick, onPoint, pointed}) {
  const sorted = copies.toSorted((a, b) => (a.state === 'STARTED') - (b.state === 'STARTED') || (a.index > b.index) - (a.index < b.index) || a.shard - b.shard);
  function move(event) {
    const next = {ArrowRight: 'next', ArrowDown: 'next', ArrowLeft: 'previous', ArrowUp: 'previous'}[event.key];
    if (!next) return;
    event.preventDefault();
    event.target[`${next}ElementSibling`]?.focus();
  }
  return html`
    <div class="tiles ${copies.length > 60 ? 'many' : ''}" role="toolbar" aria-label="Shards" onKeyDown=${move} onPointerLeave=${() => onPoint()}>
      ${sorted.slice(0, MAX_TILES).map((copy, i) => html`
        <button class="tile ${copy.primary ? 'primary-copy' : ''} ${copy.state.toLowerCase()} ${pointed && pointed !== copy.index ? 'other' : ''}"
          tabindex=${i === 0 ? 0 : -1} title="${nameOf(copy)}, ${copy.state.toLowerCase()}" aria-label="${nameOf(copy)}, ${copy.state.toLowerCase()}"
          onClick=${() => onPick(copy)} onPointerEnter=${() => onPoint(copy.index)}>${copy.shard}</button>`)}
      ${sorted.length > MAX_TILES && html`<span class="muted">and ${number(sorted.length - MAX_TILES)} more</span>`}
    </div>`;
}

/** A node that uses no repository shows nothing. */
function Bucket({bucket}) {
  const reads = bucket.cache_hits + bucket.cache_misses;
  const rows = [
    ['Bucket', `${compact(bucket.requests)} requests · ${bytes(bucket.read_bytes)} read · ${bytes(bucket.written_bytes)} written`],
    ['File cache', bucket.cache.map(bytes).join(' of ') + (reads > 0 ? ` · ${percent(bucket.cache_hits / reads)} hits` : '')],
    ['Lag', `uploads ${number(Math.round(bucket.upload_lag_seconds))} s · replicas ${number(bucket.view_lag_seconds)} s`],
  ];
  return (bucket.requests > 0 || bucket.upload_lag_seconds > 0) && html`
    <dl class="storage" title="Requests, bytes and hits count since the start of the node">
      ${rows.map(([name, value]) => html`<dt class="muted">${name}</dt><dd>${value}</dd>`)}
    </dl>`;
}

function DataNode({node, cluster, copies = [], tiles}) {
  const sample = cluster.samples?.[node.id]?.at(-1);
  const usage = ([used, limit]) => percent(used / limit);
  return html`
    <article class="card node ${node.leftMillis ? 'left' : ''}">
      <header>
        <h4>${node.name}</h4>
        ${node.leftMillis ? html`<${Badge} tone="red">left the cluster<//>`
          : cluster.silent?.includes(node.id) ? html`<${Badge} tone="red">does not respond<//>`
          : html`<span class="muted">${counted(copies.length, node.roles.includes('search') ? 'search replica' : 'shard')}${sample && ` · heap ${usage(sample.heap)} · disk ${usage(sample.disk)}`}</span>`}
      </header>
      <${Tiles} copies=${copies} ...${tiles} />
      ${sample?.bucket && !node.leftMillis && html`<${Bucket} bucket=${sample.bucket} />`}
    </article>`;
}

export function ShardMap({cluster}) {
  const [picked, setPicked] = useState();
  const [pointed, setPointed] = useState();
  const tiles = {onPick: setPicked, onPoint: setPointed, pointed};
  const byNode = Map.groupBy(cluster.copies, copy => copy.node);
  const isData = node => node.roles.includes('data') || node.roles.includes('search');
  const zones = [...Map.groupBy(cluster.nodes.filter(isData), node => node.attributes?.zone ?? '')].sort((a, b) => (a[0] < b[0] ? -1 : 1));
  return html`
    <section class="map">
      <header class="row spread">
        <h2>Nodes and shards</h2>
        <p class="legend muted">
          ${[['primary-copy', 'primary'], ['', 'replica'], ['relocating', 'moving or recovering'], ['unassigned', 'unassigned']]
            .map(([kind, name]) => html`<span><i class="tile ${kind}" />${name}</span>`)}
        </p>
      </header>
      ${byNode.has(null) && html`
        <article class="card node waiting">
          <header><h3>Unassigned</h3><span class="muted">Select a tile to see why</span></header>
          <${Tiles} copies=${byNode.get(null)} ...${tiles} />
        </article>`}
      <div class="zones">
        ${zones.map(([zone, nodes]) => html`
          <div class="zone" style=${{flex: `${nodes.length} 1 ${nodes.length * 312 - 12}px`}}>
            ${(zone || zones.length > 1) && html`<h3 class="label">${zone ? `Zone ${zone}` : 'No zone'}</h3>`}
            <div class="nodes">${nodes.map(node => html`<${DataNode} key=${node.name} node=${node} cluster=${cluster} copies=${byNode.get(node.id)} tiles=${tiles} />`)}</div>
          </div>`)}
      </div>
      <p class="row">
        ${cluster.nodes.filter(node => !isData(node)).map(node => html`
          <${Badge} tone=${node.leftMillis && 'red'}>${node.name}${node.leftMillis ? ' · left the cluster' : node.id === cluster.leader && ' · elected'}<//>`)}
      </p>
      ${picked && html`
        <${Dialog} title=${nameOf(picked)} onClose=${() => setPicked()}>
          <${Explanation} copy=${picked} />
          <p><a href=${link('indices', {index: picked.index})}>Show the index</a></p>
          <${Request} request=${explainRequest(picked)} />
        <//>`}
    </section>`;
}

export function Recoveries({recoveries = []}) {
  const progress = recovery => (recovery.stage === 'init' ? 0 : parseFloat(recovery.stage === 'index' ? recovery.bytes_percent : recovery.translog_ops_percent));
  return recoveries.length > 0 && html`
    <section class="card recoveries">
      <h2>Moves and recoveries</h2>
      <${Table} label="Moves and recoveries">
        <tr><th>Shard</th><th>From</th><th>To</th><th>Stage</th><th>Progress</th><th class="number">Time</th></tr>
        ${recoveries.slice(0, 50).map(recovery => html`
          <tr>
            <td>${recovery.index} ${recovery.shard}</td>
            <td>${recovery.type === 'peer' ? recovery.source_node : recovery.type.replace('_', ' ')}</td>
            <td>${recovery.target_node}</td>
            <td>${{index: `files, ${recovery.bytes_recovered} of ${recovery.bytes}`, translog: 'operations'}[recovery.stage] ?? recovery.stage}</td>
            <td><progress max="100" value=${Math.max(0, progress(recovery))} /></td>
            <td class="number">${recovery.time}</td>
          </tr>`)}
      <//>
    </section>`;
}
