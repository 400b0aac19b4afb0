// Turns the state of the view, which is in the URL, into requests. Does not touch the page.
import {indexPath, post} from '../parts/api.js';

export const PAGE_SIZE = 20;
export const MAX_HITS = 10_000; // the default of index.max_result_window
export const LIVE_HITS = 200;
const MAX_FACETS = 5;
const BUCKETS = 60;

/** Each is also a URL parameter, with a value such as section:games. */
export const OPERATORS = {is: 'is', not: 'is not', gte: '≥', lt: '<', has: 'exists'};

/** The documents of a rollup index are groups. They have dimensions, and summaries below `rollup`. */
export const isRollup = fields => fields.some(field => field.name === 'rollup.source_index');
export const isDimension = field => !field.name.startsWith('rollup.');

export function operatorsOf({kind}) {
  return {term: ['is', 'not'], text: ['is', 'not'], number: ['gte', 'lt', 'is', 'not'], date: ['gte', 'lt'], other: []}[kind].concat('has');
}

export function filtersOf(parameters, fields) {
  return [...parameters].filter(([operator]) => Object.hasOwn(OPERATORS, operator)).flatMap(([operator, text]) => {
    const field = fields.findLast(each => text.startsWith(each.name + ':'));
    return field ? [{operator, text, field, value: text.slice(field.name.length + 1)}] : [];
  });
}

function clause({operator, field: {name, kind}, value}) {
  if (operator === 'has') return {exists: {field: name}};
  if (operator === 'is' || operator === 'not') return {[kind === 'text' ? 'match_phrase' : 'term']: {[name]: value}};
  return {range: {[name]: {[operator]: value, ...(kind === 'date' && {format: 'strict_date_optional_time'})}}};
}

export function query(words, filters, fields) {
  const searched = fields.filter(field => field.isSearchable && (field.kind === 'text' || (field.type === 'keyword' && field.source === field.name)));
  const bool = {
    must: words ? [{simple_query_string: {query: words, fields: searched.map(field => field.name), default_operator: 'and', lenient: true}}] : [],
    filter: filters.filter(filter => filter.operator !== 'not').map(clause),
    must_not: filters.filter(filter => filter.operator === 'not').map(clause),
  };
  const used = Object.entries(bool).filter(([, clauses]) => clauses.length > 0);
  return used.length === 0 ? {match_all: {}} : {bool: Object.fromEntries(used)};
}

const facetCandidates = fields => fields.filter(field => field.kind === 'term' && field.isAggregatable).slice(0, 50);

/** Counts the values of each field in the first documents of each shard. */
export const surveyRequest = (index, fields) => post(indexPath(index, '/_search'), {
  size: 0, terminate_after: 1000, track_total_hits: true,
  aggs: Object.fromEntries(facetCandidates(fields).map((field, i) => [i, {cardinality: {field: field.name}}])),
});

/** The fields with the fewest values, but more than one. A field with a different value in most documents is no use as a facet. */
export function facetsOf(fields, survey) {
  return facetCandidates(fields)
    .map((field, i) => ({field, count: survey.aggregations[i].value}))
    .filter(({count}) => count > 1 && count <= Math.max(10, survey.hits.total.value / 2))
    .sort((a, b) => a.count - b.count).slice(0, MAX_FACETS).map(({field}) => field);
}

export const statsRequest = (index, field) => post(indexPath(index, '/_search'), {size: 0, aggs: {stats: {stats: {field: field.name}}}});

/** A rollup index answers neither `stats` of a dimension nor `auto_date_histogram`. These values replace both. */
export const dimensionRequest = (index, field, filters) => post(indexPath(index, '/_search'), {
  size: 0, query: query('', filters.filter(filter => filter.field === field), []),
  aggs: Object.fromEntries(['min', 'max', 'cardinality'].map(type => [type, {[type]: {field: field.name}}])),
});

/** Reads the aggregations of statsRequest or dimensionRequest. */
export const statsOf = ({stats, min, max, cardinality}) => stats ?? {min: min.value, max: max.value, distinct: cardinality.value};

const CALENDAR_MINUTES = {'1m': 1, '1h': 60, '1d': 1440, '1w': 7 * 1440, '1M': 30 * 1440};

/** The distinct values limit the number of buckets, because an interval below that of the rollup leaves most of them empty. */
function dateHistogram(field, stats) {
  const options = {field: field.name, time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone};
  if (!stats) return {auto_date_histogram: {...options, buckets: BUCKETS}};
  const shortest = (stats.max - stats.min) / 60_000 / Math.min(3 * BUCKETS, 2 * stats.distinct || 1);
  return {date_histogram: {...options, calendar_interval: Object.keys(CALENDAR_MINUTES).find(name => CALENDAR_MINUTES[name] >= shortest) ?? '1y'}};
}

/** 1, 2, 5, 10, 20, 50 and so on, from 10^-6. */
const STEPS = Array.from({length: 75}, (_, i) => Number(`${[1, 2, 5][i % 3]}e${Math.floor(i / 3) - 6}`));

/** Skewed numbers, such as sizes, get growing ranges: equal intervals would put nearly all of them into the first bucket. */
export function histogram(field, stats, filters) {
  if (field.kind === 'date') return dateHistogram(field, stats);
  const bounds = operator => filters.filter(filter => filter.field === field && filter.operator === operator).map(filter => Number(filter.value)).filter(isFinite);
  const min = Math.max(stats.min, ...bounds('gte')), max = Math.min(stats.max, ...bounds('lt'));
  if (min >= 0 && stats.max > 20 * stats.avg && max > 1000 * Math.max(min, 1)) {
    const starts = [min, ...STEPS.filter(step => step >= 1 && step > min && step < max)];
    return {range: {field: field.name, ranges: starts.map((from, i) => ({from, to: starts[i + 1]}))}};
  }
  const smallest = /float|double/.test(field.type) ? 0 : 1;
  return {histogram: {field: field.name, interval: STEPS.find(step => step >= Math.max(smallest, (max - min) / BUCKETS)) ?? STEPS.at(-1)}};
}

function highlight(fields) {
  const highlighted = fields.filter(field => field.kind === 'text').map(field => [field.name, {}]);
  return {encoder: 'html', fragment_size: 200, number_of_fragments: 2, fields: Object.fromEntries(highlighted)};
}

export function searchRequest({index, words, filters, fields, facets, chart, sort, page}) {
  return post(indexPath(index, '/_search'), {
    query: query(words, filters, fields),
    ...(page > 0 && {from: page * PAGE_SIZE}),
    size: PAGE_SIZE,
    track_total_hits: true,
    ...(sort && {sort: [{[sort.field.name]: sort.order}]}),
    ...(words && {highlight: highlight(fields)}),
    aggs: {...(chart && {_histogram: chart}), ...Object.fromEntries(facets.map(field => [facetName(field), {terms: {field: field.name, size: 8}}]))},
  });
}

/** The wait is shorter than the 30 seconds after which some proxies end a silent request. */
export const tailRequest = ({index, words, filters, fields}) => post(indexPath(index, '/_tail?wait=25s'), {
  query: query(words, filters, fields), size: LIVE_HITS, ...(words && {highlight: highlight(fields)}),
});

/** The name of an aggregation must not contain these characters. */
export const facetName = field => field.name.replace(/[[\]>]/g, '_');
