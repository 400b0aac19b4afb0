// Talks to the cluster. A request is {method, path, body}; its body is missing, a text, or a value that becomes JSON.

const ROOT = new URL('..', location.href).href;

// The login stays in memory only. The price is that a reload asks for it again.
let authorization = '';

/** The response of /_console/api: the user, the permitted routes, and the words of the query language. */
export let api;

export async function connect(header) {
  authorization = header;
  api = await send(get('_console/api'));
}

export const may = (...routes) => routes.every(route => route in api.routes);
export const get = path => ({method: 'GET', path});
export const post = (path, body) => ({method: 'POST', path, body});
export const indexPath = (index, rest = '') => encodeURIComponent(index).replaceAll('%2C', ',') + rest;
export const hasLines = path => /(^|\/)_(bulk|msearch)\b/.test(path.split('?')[0]);

const url = path => ROOT + path.replace(/^\/+/, '').replaceAll('#', '%23');
const contentType = path => (hasLines(path) ? 'application/x-ndjson' : 'application/json');
const bodyText = body => (typeof body === 'string' ? body : stringify(body));

const READS = /(^|\/)_(m?search|count|mget|explain|validate|analyze|field_caps|m?termvectors|render|simulate|cluster\/allocation)(\/|\?|$)/;

// Browsers send no body with GET. POST would write on some paths, so those get the body as a parameter.
function withoutGetBody({method, path, body}) {
  if (!body || (method !== 'GET' && method !== 'HEAD')) return {method, path, body};
  if (READS.test(path) && !/\/_(doc|create|update)\//.test(path)) return post(path, body);
  return {method, path: `${path}${path.includes('?') ? '&' : '?'}source=${encodeURIComponent(bodyText(body))}`};
}

/** Returns a response of any status. Its json is undefined if the body is something else. */
export async function exchange(request, signal) {
  const {method, path, body} = withoutGetBody(request);
  const headers = {'x-diagon-console': '1', ...(authorization && {authorization}), ...(body && {'content-type': contentType(path)})};
  const start = performance.now();
  let response, text;
  try {
    response = await fetch(url(path), {method, headers, body: body ? bodyText(body) : undefined, signal, cache: 'no-store'});
    text = await response.text();
  } catch (error) {
    throw error.name === 'AbortError' ? error : new Error('The coordinator does not respond.');
  }
  if (response.status === 401) dispatchEvent(new Event('unauthorized'));
  const json = text && response.headers.get('content-type')?.includes('json') ? parse(text) : undefined;
  return {status: response.status, text, json, millis: performance.now() - start};
}

/** Returns the JSON of a successful response, and throws the reason of any other. */
export async function send(request, signal) {
  const response = await exchange(request, signal);
  if (response.status >= 300) throw new Error(reasonOf(response));
  return response.json;
}

export function reasonOf({status, json}) {
  const error = json?.error;
  return error?.root_cause?.[0]?.reason ?? error?.details ?? error?.reason ?? error ?? `The response has status ${status}.`;
}

function revive(key, value, context) {
  // Preact 10.27.2 renders an object whose constructor is null as an element, so a document could insert any. JSON writes NaN as null.
  if (key === 'constructor' && value === null) return NaN;
  // A long above 2^53 would lose digits as a number.
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER && /^-?\d+$/.test(context?.source) ? BigInt(context.source) : value;
}

export const parse = text => JSON.parse(text, /\d{16}|constructor|\\u00/.test(text) ? revive : undefined);

export const stringify = value => JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? JSON.rawJSON(String(each)) : each));

/** Indented JSON that keeps short values on one line. */
export function pretty(value, indent = '') {
  if (value === null || typeof value !== 'object') return stringify(value);
  const inner = indent + '  ';
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const members = Object.entries(value)
    .filter(([, each]) => each !== undefined)
    .map(([key, each]) => (Array.isArray(value) ? '' : stringify(key) + ': ') + pretty(each, inner));
  const line = open + members.join(', ') + close;
  return line.length <= 72 && !line.includes('\n') ? line : `${open}\n${inner}${members.join(',\n' + inner)}\n${indent}${close}`;
}

/** The request as it is written in the editor. */
export const asText = ({method, path, body}) => `${method} /${path}${body ? '\n' + pretty(body) : ''}`;

/** The request as a shell command. It names the user, and curl asks for the password. */
export function asCurl({method, path, body}) {
  const quoted = text => `'${text.replaceAll("'", "'\\''")}'`;
  const login = authorization.startsWith('Basic') ? `-u ${quoted(api.user)}` : authorization && '-H "Authorization: Bearer $TOKEN"';
  const content = body && `-H 'Content-Type: ${contentType(path)}' --data-binary ${quoted(bodyText(body))}`;
  const verb = method === 'HEAD' ? '-I' : `-X${method}`;
  return ['curl', /[[{]/.test(path) && '--globoff', verb, login, quoted(new URL(url(path)).href), content].filter(Boolean).join(' ');
}
