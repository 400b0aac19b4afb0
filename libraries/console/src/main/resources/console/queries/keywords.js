// The common keys of request bodies, for completion. The cluster tells the members of queries and aggregations.
//
// A shape maps the keys of an object to their values. A value is another shape, a function that returns one, an array of a value, FIELD, or else the
// literal to insert. The key ANY stands for every name, and FIELDS for the names of fields.
import {api} from '../parts/api.js';
import {languageOf} from './languages.js';

export const FIELD = Symbol('a field name as a value');
export const FIELDS = Symbol('field names as keys');
export const ANY = Symbol('any key');

const field = {field: FIELD};
const byField = value => ({[FIELDS]: value});

/** The shapes of the types that the cluster declares. */
function declared(types) {
  const shapes = {field: FIELD, 'field, or an array': [FIELD], query, 'span query': query, 'query, or an array': [query], 'span query, or an array': [query], queries: [query]};
  return Object.fromEntries(Object.entries(types).map(([name, {members, example, on_field: isOnField}]) => {
    const body = isOnField ? Object.values(example)[0] : example;
    const shape = Object.fromEntries(Object.entries(members).map(([key, member]) => [key, key === 'field' ? FIELD : shapes[member.type] ?? body[key] ?? member.example]));
    const ofField = Object.keys(body).find(key => !(key in members));
    if (isOnField) return [name, byField(shape)];
    return [name, Object.keys(members).length ? {...shape, ...(ofField && byField(body[ofField]))} : example];
  }));
}

const query = () => declared(api.queries);

const aggregations = () => ({
  [ANY]: {
    ...declared(api.aggregations),
    filter: query,
    filters: {filters: {[ANY]: query}},
    nested: {path: FIELD},
    composite: {size: 10, sources: [aggregations], after: {}},
    multi_terms: {terms: [field], size: 10},
    top_hits: {size: 1, sort: [byField('desc')], _source: [FIELD]},
    aggs: aggregations,
  },
});

const search = {
  query, aggs: aggregations, aggregations, size: 10, from: 0, sort: [byField('desc')], _source: [FIELD], fields: [FIELD], post_filter: query, profile: true,
  highlight: {fields: byField({}), type: 'unified', fragment_size: 100, number_of_fragments: 5}, collapse: {...field, inner_hits: {}}, explain: true,
  track_total_hits: true, search_after: [''], min_score: 1, timeout: '1s', suggest: {[ANY]: {text: '', term: field, phrase: field, prefix: '', completion: field}},
};

const properties = () => ({[ANY]: {type: 'keyword', analyzer: 'standard', format: '', fields: properties, properties}});
const settings = () => Object.fromEntries(Object.entries(api.index_defaults).map(([name, value]) => [name.replace(/^index\./, ''), value]));

/** The shape of the body of a request. */
export function shapeOf(path) {
  if (languageOf(path)) return {query: '', fetch_size: 100, cursor: '', filter: query, parameters: [{type: 'string', value: ''}]};
  const endpoint = path.split('?')[0].split('/').find(element => element.startsWith('_'));
  return {
    _search: search, _count: {query}, _explain: {query}, _validate: {query}, _delete_by_query: {query}, _update_by_query: {query, script: {source: ''}},
    _doc: byField(''), _create: byField(''), _update: {doc: byField(''), script: {source: ''}}, _mapping: {properties}, _settings: settings,
    _reindex: {source: {index: '', query}, dest: {index: ''}}, _analyze: {analyzer: 'standard', text: '', ...field},
  }[endpoint] ?? (endpoint ? {} : {settings, mappings: {properties, dynamic: 'strict'}, aliases: {}});
}
