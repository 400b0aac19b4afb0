// Reads a sheet: requests in the syntax of OpenSearch Dashboards. Each is a line with a method and a path, and then a body of JSON with comments
// and """long strings""". Positions are offsets in the sheet.
import {hasLines} from '../parts/api.js';

export const METHODS = ['GET', 'POST', 'PUT', 'DELETE', 'HEAD', 'PATCH'];
const HEAD = new RegExp(`"""[^]*?"""|^[ \\t]*(${METHODS.join('|')})\\b[ \\t]*(.*)`, 'gim');
const TOKEN = /(?<comment>(?:#|\/\/).*)|"""[^]*?"""|"(?:[^"\\\n]|\\.)*"?|[{}[\]:,]|[^\s{}[\]:,"]+/g;

/** The tokens in a range, without comments. */
export function tokensOf(sheet, from, to) {
  return [...sheet.slice(from, to).matchAll(TOKEN)].filter(match => !match.groups.comment).map(({0: source, index}) => ({
    text: source.length >= 6 && source.startsWith('"""') ? JSON.stringify(source.slice(3, -3)) : source,
    from: from + index,
    to: from + index + source.length,
  }));
}

function isScalar(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** What may come next, and the state after it. An action returns nothing for a token that it does not accept. */
const GRAMMAR = {
  body: ['a JSON object', (text, open) => text === '{' && start(text, open)],
  value: ['a value', (text, open) => start(text, open)],
  firstValue: ['a value or ]', (text, open) => end(text, open) || start(text, open)],
  key: ['a name in double quotes', text => text.startsWith('"') && isScalar(text) && 'colon'],
  firstKey: ['a name in double quotes or }', (text, open) => end(text, open) || GRAMMAR.key[1](text)],
  colon: ['a colon', text => text === ':' && 'value'],
  next: ['a comma or a closing bracket', (text, open) => (text === ',' ? (open.at(-1) === '}' ? 'key' : 'value') : end(text, open))],
};

function start(text, open) {
  if (text !== '{' && text !== '[') return isScalar(text) && 'next';
  open.push(text === '{' ? '}' : ']');
  return text === '{' ? 'firstKey' : 'firstValue';
}

const end = (text, open) => text === open.at(-1) && open.pop() && (open.length > 0 ? 'next' : 'body');

/** Returns the text to send and the offset of each token in it, or else the first error. The text has one line for each object. */
function bodyOf(tokens, path) {
  const open = [], offsets = [];
  let state = 'body', body = '';
  for (const {text, from, to} of tokens) {
    const [expected, accept] = GRAMMAR[state];
    if (state === 'body' && body && !hasLines(path)) return {error: {from, to, message: 'The body has already ended.'}};
    state = accept(text, open);
    if (!state) return {error: {from, to, message: `Expected ${expected}.`}};
    offsets.push(body.length);
    body += text + (state === 'body' && hasLines(path) ? '\n' : '');
  }
  return open.length > 0 ? {error: {from: tokens.at(-1).from, to: tokens.at(-1).to, message: `A closing ${open.at(-1)} is missing.`}} : {body, offsets};
}

export function requestsOf(sheet) {
  const heads = [...sheet.matchAll(HEAD)].filter(match => match[1]);
  return heads.map(({0: line, 1: method, 2: rest, index: from}, i) => {
    const path = rest.replace(/\s+(#|\/\/).*/, '').trim();
    const bodyFrom = from + line.length;
    const tokens = tokensOf(sheet, bodyFrom, heads[i + 1]?.index ?? sheet.length);
    return {method: method.toUpperCase(), path, from, bodyFrom, to: tokens.at(-1)?.to ?? bodyFrom, tokens, ...bodyOf(tokens, path)};
  });
}

/** The requests that the selection touches, or else the last one before it. */
export function requestsAt(sheet, {from, to}) {
  const all = requestsOf(sheet);
  const touched = all.filter(request => request.from <= to && request.to >= from);
  return touched.length > 0 ? touched : [all.findLast(request => request.from <= from) ?? all[0]].filter(Boolean);
}

/** The place of the error in a response. The cluster names the position of a value, and often the key before it, which is the better place. */
export function placeOf(request, error, reason) {
  const {line, col} = error?.root_cause?.[0] ?? {};
  const isNamed = token => reason.includes(`[${token.text.slice(1, -1)}]`) && token.text.length > 2;
  const at = line === 1 ? request.offsets.findLastIndex(offset => offset < col) : -1;
  const candidates = at < 0 ? request.tokens : request.tokens.slice(Math.max(0, at - 2), at + 1);
  const {from, to} = candidates.find(isNamed) ?? request.tokens[at] ?? {from: request.from, to: request.bodyFrom};
  return {from, to, message: reason};
}
