// Completes methods, paths, URL parameters, the keys and field names in bodies, and the words of SQL and PPL.
import {snippet, startCompletion} from '@codemirror/autocomplete';
import {api, exchange, may} from '../parts/api.js';
import {TARGETS, fieldsOf, fieldsRequest, targetsOf} from '../parts/fields.js';
import {ANY, FIELD, FIELDS, shapeOf} from './keywords.js';
import {indicesIn, languageOf, queryOf} from './languages.js';
import {METHODS, requestsOf, tokensOf} from './sheet.js';

const responses = new Map();

/** A request of the sheet may have changed indices and mappings. */
export const forgetNames = () => responses.clear();

function cached(request, read) {
  if (!responses.has(request.path)) responses.set(request.path, exchange(request).then(({status, json}) => (status === 200 ? read(json) : []), () => []));
  return responses.get(request.path);
}

const indexNames = () => (may('GET /_resolve/index/{index}') ? cached(TARGETS, targetsOf) : []);
const elementsOf = path => path.replace(/^\//, '').split('/');

async function fieldsAt(path) {
  const [first] = elementsOf(path.split('?')[0]);
  const index = first === '' || first.startsWith('_') ? '*' : first;
  const exists = /[*,]/.test(index) || (await indexNames()).includes(index);
  return exists && may('GET /_field_caps') ? cached(fieldsRequest(index), fieldsOf) : [];
}

async function completePath(method, typed, position) {
  const [path, parameters] = typed.split('?');
  const elements = elementsOf(path);
  const complete = parameters === undefined ? elements.slice(0, -1) : elements;
  const fits = (element, i) => i >= complete.length || element === complete[i] || (element.startsWith('{') && !(i === 0 && complete[i].startsWith('_')));
  const routes = Object.entries(api.routes).filter(([route]) => route.startsWith(method + ' '))
    .map(([route, names]) => ({template: elementsOf(route.split(' ')[1]), names})).filter(({template}) => template.every(fits));
  const result = (word, options) => ({from: position - word.length, options, validFor: /^[^/?&=]*$/});
  if (parameters !== undefined) {
    const names = routes.filter(({template}) => template.length === elements.length).flatMap(route => route.names.split(','));
    const word = parameters.split('&').at(-1);
    return word.includes('=') ? null : result(word, [...new Set([...names, 'filter_path'])].filter(Boolean).map(label => ({label, apply: label + '='})));
  }
  const next = new Set(routes.map(({template}) => template[complete.length]).filter(Boolean));
  const indices = next.has('{index}') ? await indexNames() : [];
  return result(elements.at(-1), [...indices.map(label => ({label, detail: 'index', boost: 1})), ...[...next].filter(each => !each.startsWith('{')).map(label => ({label}))]);
}

const resolve = shape => (typeof shape === 'function' ? shape() : shape);
const single = shape => (Array.isArray(shape) ? resolve(shape[0]) : shape);

/** The shape of the object or value that follows the tokens, and whether a key comes next. Tolerates incomplete JSON. */
function shapeAfter(tokens, root) {
  const open = [];
  let value = resolve(root);
  tokens.forEach(({text}, i) => {
    const inner = open.at(-1);
    if (text === '{' || text === '[') open.push({shape: value = single(value), isObject: text === '{'});
    else if (text === '}' || text === ']') open.pop();
    else if (text === ':') value = resolve(inner?.shape?.[tokens[i - 1]?.text.slice(1, -1)] ?? inner?.shape?.[FIELDS] ?? inner?.shape?.[ANY]);
    else if (text === ',') value = inner?.shape;
  });
  return {shape: value, isKey: open.at(-1)?.isObject && ['{', ','].includes(tokens.at(-1).text)};
}

/** The snippet of a value, with the cursor inside. */
function template(shape) {
  const value = resolve(shape);
  if (Array.isArray(value)) return `[${template(value[0])}]`;
  if (typeof value === 'object') return '{${}}';
  if (value === FIELD || value === '') return '"${}"';
  return typeof value === 'string' ? `"\${${value}}"` : `\${${value}}`;
}

/** Replaces the word together with its quotes. A key gets its value too, unless it has one. */
function option(label, value, detail) {
  function apply(view, completion, from, to) {
    const {doc} = view.state;
    const start = doc.sliceString(from - 1, from) === '"' ? from - 1 : from;
    const end = to + (start < from ? doc.sliceString(to, doc.lineAt(to).to).match(/^[\w.@-]*"/)?.[0].length ?? 0 : 0);
    const addsValue = value !== undefined && doc.sliceString(end, end + 1) !== ':';
    snippet(JSON.stringify(label).replace(/[{}]/g, '\\$&') + (addsValue ? `: ${template(value)}` : ''))(view, completion, start, end);
    if (addsValue) startCompletion(view);
  }
  return {label, detail, apply};
}

async function completeQuery(language, before, after, context) {
  const result = (word, options) => (word || context.explicit ? {from: context.pos - word.length, options, validFor: /^[\w@]*$/} : null);
  const labelled = (names, detail) => names.map(label => ({label, detail}));
  const index = before.match(new RegExp(`${language.beforeIndex}([\\w.-]*)$`, 'i'));
  if (index) return result(index[1], labelled(await indexNames(), 'index'));
  const [word] = before.match(/[\w.@]*$/);
  if (before.split("'").length % 2 === 0 || /^\d/.test(word)) return null;
  if (language.commands.length > 0 && /\|\s*\w*$/.test(before)) return result(word, labelled(language.commands, 'command'));
  const fields = (await Promise.all(indicesIn(language, before + after).map(fieldsAt))).flat();
  const isQuoted = before.split('`').length % 2 === 0;
  const options = fields.map(({name, type}) => ({label: name, detail: type, boost: 1, apply: isQuoted || /^[\w.@]+$/.test(name) ? name : `\`${name}\``}));
  // A first part that no field begins with is the alias of a table.
  const prefix = word.slice(0, word.indexOf('.') + 1);
  if (prefix && !fields.some(field => field.name.startsWith(prefix))) return {from: context.pos - word.length + prefix.length, options};
  return result(word, [...options, ...labelled(language.keywords), ...labelled([...language.functions, ...api.functions], 'function')]);
}

async function completeBody(request, sheet, context) {
  const query = queryOf(request);
  if (query && query.from < context.pos && context.pos < query.to) {
    return completeQuery(languageOf(request.path), sheet.slice(query.from, context.pos), sheet.slice(context.pos, query.to), context);
  }
  const word = context.matchBefore(/"?[\w.@-]*/);
  if (word.text === '' && !context.explicit) return null;
  const {shape, isKey} = shapeAfter(tokensOf(sheet, request.bodyFrom, word.from), shapeOf(request.path));
  const wantsFields = isKey ? shape?.[FIELDS] !== undefined : single(shape) === FIELD;
  const fields = wantsFields ? await fieldsAt(request.path) : [];
  return {
    from: word.from + (word.text.startsWith('"') ? 1 : 0),
    validFor: /^[\w.@-]*$/,
    options: [
      ...(isKey && typeof shape === 'object' ? Object.entries(shape) : []).map(([key, value]) => option(key, value)),
      ...fields.map(field => option(field.name, isKey ? shape[FIELDS] : undefined, field.type)),
    ],
  };
}

export function complete(context) {
  const sheet = context.state.doc.toString();
  const line = context.state.doc.lineAt(context.pos);
  const before = sheet.slice(line.from, context.pos);
  const head = before.match(new RegExp(`^\\s*(${METHODS.join('|')})\\s+(\\S*)$`, 'i'));
  if (head) return completePath(head[1].toUpperCase(), head[2], context.pos);
  if (/^[a-z]+$/i.test(before)) return {from: line.from, options: METHODS.map(label => ({label, apply: label + ' '}))};
  const request = requestsOf(sheet).findLast(each => each.bodyFrom < line.from);
  return request && !/^\s*(#|\/\/)/.test(before) ? completeBody(request, sheet, context) : null;
}
