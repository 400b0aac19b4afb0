// The profile of a search as a flame graph: each bar is as wide as its share of the time of the bar above it.
import {html, useState} from '../parts/dom.js';
import {duration, number, sum} from '../parts/format.js';

const MAX_SHARDS = 20;
const total = parts => sum(parts, part => part.time_in_nanos);

function phasesOf(shard) {
  const collectors = shard.searches.flatMap(search => search.collector).map(each => ({type: each.name, description: each.reason, time_in_nanos: each.time_in_nanos}));
  return Object.entries({query: shard.searches.flatMap(search => search.query), collect: collectors, aggregate: shard.aggregations, fetch: shard.fetch ?? []})
    .map(([type, parts]) => ({type, children: parts, time_in_nanos: total(parts), ...(parts[0]?.type === type && parts.length === 1 && parts[0]), phase: type}));
}

function Bars({parts, whole, onPick}) {
  return html`
    <div class="bars">
      ${parts.filter(part => part.time_in_nanos > 0).map(part => html`
        <div class=${part.phase} style=${{width: `${100 * part.time_in_nanos / Math.max(whole, total(parts))}%`}}>
          <button title="${part.type} ${part.description ?? ''}: ${duration(part.time_in_nanos)}" onClick=${() => onPick(part)}>
            ${part.type} <span>${duration(part.time_in_nanos)}</span>
          </button>
          ${part.children && html`<${Bars} parts=${part.children} whole=${part.time_in_nanos} onPick=${onPick} />`}
        </div>`)}
    </div>`;
}

function Shard({id, phases}) {
  const [picked, setPicked] = useState();
  const [, index, shard] = id.match(/\[.*?\]\[(.*)\]\[(\d+)\]/);
  const steps = Object.entries(picked?.breakdown ?? {}).filter(([name, nanos]) => !name.endsWith('_count') && nanos > 0);
  return html`
    <section class="flame">
      <h3>${index} shard ${shard} <span class="muted">${duration(total(phases))}</span></h3>
      <${Bars} parts=${phases} whole=${total(phases)} onPick=${setPicked} />
      ${picked && html`
        <p><b>${picked.type}</b> <code>${picked.description}</code> ${duration(picked.time_in_nanos)}</p>
        <p class="muted">${steps.map(([name, nanos]) => `${name} ${duration(nanos)} (${number(picked.breakdown[name + '_count'])}×)`).join(' · ')}</p>`}
    </section>`;
}

/** The slowest shards first. */
export function Profile({shards}) {
  const sorted = shards.map(shard => ({id: shard.id, phases: phasesOf(shard)})).sort((a, b) => total(b.phases) - total(a.phases));
  return html`
    ${sorted.slice(0, MAX_SHARDS).map(shard => html`<${Shard} ...${shard} />`)}
    ${sorted.length > MAX_SHARDS && html`<p class="muted">The JSON has ${number(sorted.length - MAX_SHARDS)} faster shards.</p>`}`;
}
