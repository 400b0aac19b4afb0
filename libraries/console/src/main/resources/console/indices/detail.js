import {api, get, indexPath, may, post, send, stringify} from '../parts/api.js';
import {Badge, Failure, Table, html, link, useLoad, useResponse, useState} from '../parts/dom.js';
import {fieldsOf, fieldsRequest, valuesAt} from '../parts/fields.js';
import {bytes, dateTime, number} from '../parts/format.js';
import {Requests} from '../parts/requests.js';
import {IndexActions} from './actions.js';
import {RebuildDialog, RebuildStatus, isRunning, useRebuild} from './rebuild.js';

/** The cluster sets these itself. */
const GENERATED = /^index\.(uuid|creation_date|provided_name|version\.)/;

const matches = (pattern, name) => new RegExp(`^${pattern.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`).test(name);

/** The rows of the tree, in the form of fieldsOf. The definition of an object lacks its fields. */
function fieldsOfMapping(properties = {}, prefix = '', source) {
  return Object.entries(properties).flatMap(([key, {type = 'object', properties: children, fields, ...options}]) => {
    const name = prefix + key;
    const field = {name, type, options, source: source ?? name, definition: {type, ...options, fields}};
    return [field, ...fieldsOfMapping(children, name + '.'), ...fieldsOfMapping(fields, name + '.', name)];
  });
}

/** With onSelect, the name of each field is a button. */
function Mapping({fields, hits, onSelect}) {
  const example = field => hits.flatMap(hit => valuesAt(hit._source, field.source)).slice(0, 1).map(value => (typeof value === 'string' ? value : stringify(value)));
  return fields.length === 0 ? html`<p class="empty">The index has no fields yet.</p>` : html`
    <${Table} label="Mapping">
      <tr><th>Field</th><th>Type</th><th>Example</th></tr>
      ${fields.map(field => {
        const path = field.name.split('.');
        const label = onSelect ? html`<button class="plain" title="Change ${field.name} with a rebuild" onClick=${() => onSelect(field)}>${path.at(-1)}</button>` : path.at(-1);
        return html`
          <tr>
            <td class="field" title=${field.name} style=${{paddingLeft: `${(path.length - 1) * 18 + 8}px`}}>${path.length > 1 && html`<span class="muted">└ </span>`}${label}</td>
            <td><${Badge}>${field.type}<//> <span class="muted">${Object.entries(field.options ?? {}).map(([key, value]) => `${key}: ${stringify(value)}`).join(', ')}</span></td>
            <td class="example">${!['object', 'nested'].includes(field.type) && example(field)}</td>
          </tr>`;
      })}
    <//>`;
}

/** Rows of a name and a detail. Nothing is shown while they are unknown. */
const List = ({title, none, rows, error}) => (rows || error) && html`
  <section class="card">
    <h2>${title}</h2>
    <${Failure} error=${error} />
    ${rows?.length === 0 ? html`<p class="muted">${none}</p>` : html`<dl>${rows?.map(([name, detail]) => html`<div><dt>${name}</dt><dd>${detail}</dd></div>`)}</dl>`}
  </section>`;

async function templatesOf({name, stream}, signal) {
  if (!may('GET /_index_template', 'GET /_template')) return undefined;
  const [composable, legacy] = await Promise.all([send(get('_index_template'), signal), send(get('_template'), signal)]);
  return [...composable.index_templates.map(each => [each.name, each.index_template]), ...Object.entries(legacy)]
    .filter(([, template]) => template.index_patterns.some(pattern => matches(pattern, stream ?? name)))
    .map(([key, template]) => [key, template.index_patterns.join(', ')]);
}

async function snapshotsOf({name}, signal) {
  if (!may('GET /_snapshot', 'GET /_snapshot/{repository}/{snapshot}')) return undefined;
  const all = await Promise.all(Object.keys(await send(get('_snapshot'), signal)).map(async repository =>
    (await send(get(`_snapshot/${encodeURIComponent(repository)}/_all`), signal)).snapshots.map(snapshot => ({repository, ...snapshot}))));
  return all.flat().filter(each => each.indices.includes(name)).sort((a, b) => b.start_time_in_millis - a.start_time_in_millis).slice(0, 10)
    .map(each => [`${each.repository}/${each.snapshot}`, `${dateTime(each.start_time_in_millis)}, ${each.state.toLowerCase()}`]);
}

/** Loads again when the version changes, which is after the index has been found again. So it asks for no index that an action has deleted or closed. */
export function IndexDetail({index, version, onChange}) {
  const {name, isClosed} = index;
  const definitionRequest = may('GET /{index}') && get(indexPath(name, '?flat_settings=true'));
  const capsRequest = !definitionRequest && !isClosed && may('GET /_field_caps') && fieldsRequest(name);
  const hitsRequest = !isClosed && may('GET /_search') && post(indexPath(name, '/_search'), {size: 20});
  const definition = useResponse(definitionRequest, version), caps = useResponse(capsRequest), sample = useResponse(hitsRequest, version);
  const templates = useLoad(signal => templatesOf(index, signal), []), snapshots = useLoad(signal => snapshotsOf(index, signal), []);
  const rebuildRequest = !isClosed && may('GET /{index}/_rebuild') && get(indexPath(name, '/_rebuild'));
  const rebuild = useRebuild(rebuildRequest, onChange);
  const [draft, setDraft] = useState(); // the first body in the dialog of a rebuild

  const {mappings, settings, aliases = {}} = definition.value?.[name] ?? {};
  const fields = mappings ? fieldsOfMapping(mappings.properties) : caps.value && fieldsOf(caps.value);
  const changed = settings && Object.entries(settings).filter(([key, value]) => !GENERATED.test(key) && String(value) !== api.index_defaults[key]);
  const created = settings && Number(settings['index.creation_date']);
  const facts = [['Documents', index.documents, number], ['Size with replicas', index.size, bytes], ['Shards', index.shards, number],
    ['Replicas', index.replicas, number], ['Created', created, millis => dateTime(millis).slice(0, 10)]].filter(([, value]) => value !== undefined);
  const canRebuild = rebuildRequest && mappings && !isRunning(rebuild.status);
  const editIndex = () => setDraft({mappings: {properties: {}}, settings: {'index.number_of_shards': Number(settings['index.number_of_shards'])}});
  // A multi-field is a part of the definition of its source.
  const editField = ({source}) => setDraft({mappings: {properties: {[source]: fields.find(field => field.name === source).definition}}});
  return html`
    <header class="row spread">
      <div>
        <a class="muted" href=${link('indices')}>← All indices</a>
        <h1>${name} ${index.health && html`<${Badge} tone=${index.health}>${index.health}<//>`}</h1>
      </div>
      <div class="row">
        ${hitsRequest && html`<a class="button primary" href=${link('explore', {index: name})}>Explore</a>`}
        <${IndexActions} index=${index} onChange=${onChange} />
      </div>
    </header>
    <${Failure} error=${definition.error ?? caps.error ?? sample.error} />
    ${facts.length > 0 && html`<dl class="facts">${facts.map(([label, value, format]) => html`<div class="card"><dt>${label}</dt><dd>${format(value)}</dd></div>`)}</dl>`}
    ${rebuildRequest && html`<${RebuildStatus} name=${name} ...${rebuild} />`}
    ${draft && html`<${RebuildDialog} name=${name} draft=${draft} onChange=${rebuild.reload} onClose=${() => setDraft()} />`}
    <div class="detail">
      <section class="card">
        <header class="row spread"><h2>Mapping</h2>${canRebuild && html`<button onClick=${editIndex}>Rebuild</button>`}</header>
        ${fields && html`<${Mapping} fields=${fields} hits=${sample.value?.hits.hits ?? []} onSelect=${canRebuild && editField} />`}
      </section>
      <div class="stack">
        <${List} title="Settings" none="All settings have their defaults." rows=${changed?.map(([key, value]) => [key.replace(/^index\./, ''), String(value)])} />
        <${List} title="Aliases" none="No alias points here." rows=${index.aliases.map(alias => [alias, Object.keys(aliases[alias] ?? {}).join(', ')])} />
        <${List} title="Templates" none="No template matches the name." rows=${templates.value} error=${templates.error} />
        <${List} title="Newest snapshots" none="No snapshot has this index." rows=${snapshots.value} error=${snapshots.error} />
      </div>
    </div>
    <${Requests} requests=${[definitionRequest, capsRequest, hitsRequest, rebuildRequest]} />`;
}
