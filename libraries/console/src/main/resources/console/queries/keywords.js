// The common keys of request bodies, for completion. The cluster tells the types of queries, and the members of aggregations.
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

const query = () => ({
  ...Object.fromEntries(api.queries.map(name => [name, {}])),
  ...Object.fromEntries(['match', 'match_phrase', 'match_phrase_prefix', 'match_bool_prefix', 'term', 'prefix', 'wildcard', 'regexp', 'fuzzy', 'span_term']
    .map(name => [name, byField('')])),
  terms: byField(['']),
  range: byField({gte: 0, gt: 0, lte: 0, lt: 0, format: '', time_zone: ''}),
  exists: field,
  ids: {values: ['']},
  bool: {must: [query], filter: [query], should: [query], must_not: [query], minimum_should_match: 1, boost: 1},
  constant_score: {filter: query, boost: 1},
  dis_max: {queries: [query], tie_breaker: 0.3},
  boosting: {positive: query, negative: query, negative_boost: 0.5},
  nested: {path: FIELD, query, score_mode: 'avg', inner_hits: {}},
  has_child: {type: '', query, score_mode: 'none', inner_hits: {}},
  has_parent: {parent_type: '', query, score: false, inner_hits: {}},
  multi_match: {query: '', fields: [FIELD], type: 'best_fields', operator: 'and', fuzziness: 'AUTO'},
  combined_fields: {query: '', fields: [FIELD], operator: 'and'},
  query_string: {query: '', fields: [FIELD], default_operator: 'and'},
  simple_query_string: {query: '', fields: [FIELD], default_operator: 'and'},
  more_like_this: {fields: [FIELD], like: '', min_term_freq: 1},
  function_score: {query, functions: [{filter: query, weight: 1, field_value_factor: field, random_score: {}, gauss: byField({})}], score_mode: 'sum', boost_mode: 'multiply'},
  script_score: {query, script: {source: '', params: {}}},
  knn: byField({vector: [], k: 10, filter: query, min_score: 0.8, method_parameters: {ef_search: 100}}),
  neural: byField({query_text: '', k: 10, filter: query}),
  hybrid: {queries: [query], filter: query, normalization: {technique: 'min_max'}, combination: {technique: 'arithmetic_mean'}},
  geo_distance: {distance: '10km', ...byField({lat: 0, lon: 0})},
  geo_bounding_box: byField({top_left: {}, bottom_right: {}}),
});

const aggregations = () => ({
  [ANY]: {
    ...Object.fromEntries(Object.entries(api.aggregations)
      .map(([name, {members, example}]) => [name, {...members, ...example, ...('field' in members && field)}])),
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
