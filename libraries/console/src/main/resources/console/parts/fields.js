// The indices and fields that a user can search. These APIs need only the permission to read.
import {get, indexPath} from './api.js';

export const TARGETS = get('_resolve/index/*');

/** The names of indices, aliases and data streams in the response to TARGETS. */
export const targetsOf = ({indices, aliases, data_streams: streams}) =>
  [...indices.filter(index => index.attributes.includes('open')), ...aliases, ...streams].map(each => each.name).sort();

export const fieldsRequest = index => get(indexPath(index, '/_field_caps?fields=*'));

const NUMBER = /^(long|unsigned_long|integer|short|byte|double|float|half_float|scaled_float)$/;

function kindOf(type) {
  if (NUMBER.test(type)) return 'number';
  if (/^date(_nanos)?$/.test(type)) return 'date';
  if (/^(text|match_only_text|search_as_you_type)$/.test(type)) return 'text';
  return /^(keyword|constant_keyword|wildcard|boolean|ip)$/.test(type) ? 'term' : 'other';
}

/** The fields in the response to fieldsRequest, by name. The source of a multi-field is its parent. */
export function fieldsOf(response) {
  const all = Object.entries(response.fields).filter(([name]) => !name.startsWith('_')).map(([name, types]) => {
    const [first, ...others] = Object.values(types);
    return {name, type: first.type, kind: others.length > 0 ? 'other' : kindOf(first.type), isSearchable: first.searchable, isAggregatable: first.aggregatable};
  });
  const types = new Map(all.map(field => [field.name, field.type]));
  const nested = all.filter(field => field.type === 'nested');
  return all.sort((a, b) => (a.name < b.name ? -1 : 1)).map(field => {
    const parent = field.name.slice(0, Math.max(0, field.name.lastIndexOf('.')));
    const isMultiField = types.has(parent) && !['object', 'nested'].includes(types.get(parent));
    return {...field, source: isMultiField ? parent : field.name, isNested: nested.some(outer => field.name.startsWith(outer.name + '.'))};
  });
}

/** All values at a dotted path, also those in arrays and under names that contain dots. */
export function valuesAt(source, path) {
  if (Array.isArray(source)) return source.flatMap(each => valuesAt(each, path));
  if (source === null || source === undefined || Number.isNaN(source)) return []; // api.js makes NaN of some nulls
  if (path === '') return [source];
  return typeof source !== 'object' ? [] : Object.entries(source).flatMap(([key, value]) =>
    (key === path || path.startsWith(key + '.') ? valuesAt(value, path.slice(key.length + 1)) : []));
}
