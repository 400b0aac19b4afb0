// What is wrong, the worst first, with the advice of the runbook of the matching alert.
import {html, useLoad} from '../parts/dom.js';
import {counted, percent} from '../parts/format.js';
import {Explanation} from './shards.js';

const WATERMARKS = [
  {setting: 'flood_stage', name: 'flood stage', runbook: 'DiagonDiskAboveFloodStage', tone: 'red'},
  {setting: 'high', name: 'high watermark', runbook: 'DiagonDiskAboveHighWatermark', tone: 'yellow'},
  {setting: 'low', name: 'low watermark', runbook: 'DiagonDiskAboveLowWatermark', tone: 'yellow'},
];

/** A watermark is a percentage or a ratio of used space, or a size of free space. */
function isAbove([used, total], watermark = '') {
  const unit = watermark.toLowerCase().match(/([kmgtp]?)b$/);
  if (unit) return total - used < parseFloat(watermark) * 1024 ** (unit[1] ? 'kmgtp'.indexOf(unit[1]) + 1 : 0);
  return used / total > parseFloat(watermark) / (watermark.endsWith('%') ? 100 : 1);
}

function* problemsOfNode({id, name, leftMillis}, {samples = {}, silent = [], watermarks}) {
  if (leftMillis || silent.includes(id)) {
    yield {tone: 'yellow', runbook: 'DiagonNodeMissing', title: `${name} ${leftMillis ? 'has left the cluster' : 'does not respond'}`};
    return;
  }
  const lastMinute = samples[id]?.slice(-12) ?? [];
  const disk = lastMinute.at(-1)?.disk;
  const watermark = disk && WATERMARKS.find(each => isAbove(disk, watermarks[`cluster.routing.allocation.disk.watermark.${each.setting}`]));
  if (watermark) yield {...watermark, title: `The disk of ${name} is ${percent(disk[0] / disk[1])} full, above the ${watermark.name}`};
  for (const [kind, what, runbook] of [['heap', 'heap', 'DiagonHeapFull'], ['engine', 'engine memory', 'DiagonEngineMemoryFull']]) {
    if (lastMinute.length === 12 && lastMinute.every(({[kind]: [used, limit]}) => used > 0.9 * limit)) {
      yield {tone: 'yellow', runbook, title: `The ${what} of ${name} has been almost full for a minute`};
    }
  }
}

function* problemsOf(cluster) {
  if (!cluster.health.discovered_cluster_manager) yield {tone: 'red', runbook: 'DiagonNoElectedMaster', title: 'The coordinator reaches no master'};
  for (const node of cluster.nodes) yield* problemsOfNode(node, cluster);
  for (const [isPrimary, kind, tone, runbook] of [[true, 'primary shard', 'red', 'DiagonClusterRed'], [false, 'replica', 'yellow', 'DiagonClusterYellow']]) {
    const copies = cluster.copies.filter(copy => copy.state === 'UNASSIGNED' && copy.primary === isPrimary);
    const indices = counted(new Set(copies.map(copy => copy.index)).size, 'index', 'indices');
    if (copies.length > 0) yield {tone, runbook, copy: copies[0], title: `${counted(copies.length, kind)} of ${indices} ${copies.length > 1 ? 'are' : 'is'} unassigned`};
  }
}

/** Renders the code spans of Markdown, and the text of its links. */
const inline = text => text.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split('`').map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));

function Advice({runbook}) {
  const {value: text} = useLoad(async signal => (await fetch(`runbooks/${runbook}.md`, {signal})).text(), [runbook]);
  const section = name => text.split(/^## /m).find(each => each.startsWith(name))?.slice(name.length).trim() ?? '';
  return text && html`
    <p class="muted">${inline(section('Impact'))}</p>
    <details>
      <summary>What to do</summary>
      <ul>${section('Mitigation').split(/^- /m).filter(Boolean).map(step => html`<li>${inline(step)}</li>`)}</ul>
      <p class="muted">From the runbook ${runbook}.</p>
    </details>`;
}

export function Problems({cluster}) {
  const problems = [...problemsOf(cluster)].sort((a, b) => (b.tone === 'red') - (a.tone === 'red'));
  return [...Map.groupBy(problems, problem => problem.runbook)].map(([runbook, [{tone, title, copy}, ...others]]) => html`
    <section key=${runbook} class="card problem ${tone}">
      <h2>${[title, ...others.map(other => other.title)].join('. ')}</h2>
      ${copy && html`<${Explanation} copy=${copy} version=${cluster.version} />`}
      <${Advice} runbook=${runbook} />
    </section>`);
}
