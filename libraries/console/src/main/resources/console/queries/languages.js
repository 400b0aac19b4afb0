// What the editor knows of SQL and PPL. A query is the member "query" of a request to one of their paths.
// The cluster tells the functions of one row.
const FUNCTIONS = 'count sum avg min max percentile match match_phrase query_string now'.split(' ');

const SQL = {
  keywords: 'SELECT DISTINCT FROM WHERE GROUP BY HAVING ORDER ASC DESC LIMIT OFFSET LEFT JOIN ON AS AND OR NOT IN LIKE BETWEEN IS NULL CASE WHEN THEN ELSE END UNION WITH OVER PARTITION'
    .split(' '),
  commands: [],
  functions: FUNCTIONS,
  beforeIndex: /\b(?:from|join)\s+`?/.source,
};

const PPL = {
  keywords: 'source by as on and or not in'.split(' '),
  commands: `addcoltotals addtotals append appendcol appendpipe bin chart convert dedup eval eventstats expand fieldformat fields fillnull flatten foreach grok head
    join lookup mvcombine mvexpand nomv parse patterns rare regex rename replace reverse rex search sort spath stats streamstats table timechart timewrap top
    transpose trendline union where`.split(/\s+/),
  functions: [...FUNCTIONS, ...'dc values if case isnull isnotnull'.split(' ')],
  beforeIndex: /\b(?:(?:source|index)\s*=\s*|(?:lookup|describe)\s+)`?/.source,
};

export const languageOf = path => ({sql: SQL, ppl: PPL})[path.match(/_plugins\/_(sql|ppl)\b/)?.[1]];

export const isKeyword = ({keywords, commands}, word) => [...keywords, ...commands].some(each => each.toLowerCase() === word.toLowerCase());

/** The token of the query, if the request has one. */
export const queryOf = ({path, tokens}) => languageOf(path) && tokens.find((token, i) => tokens[i - 2]?.text === '"query"' && token.text.startsWith('"'));

export const indicesIn = (language, text) => [...text.matchAll(new RegExp(`${language.beforeIndex}([\\w.*-]+)`, 'gi'))].map(match => match[1]);

/** The word of the sheet at the line and column that an error names. */
export function placeInQuery(sheet, request, message) {
  const token = queryOf(request), [, line, column] = message.match(/\(line (\d+), column (\d+)/) ?? [];
  if (!token || !line) return null;
  const offset = JSON.parse(token.text).split('\n').slice(0, line - 1).reduce((sum, each) => sum + each.length + 1, column - 1);
  const source = sheet.slice(token.from, token.to);
  const start = source.startsWith('"""') ? 3 + offset : source.match(/\\u.{4}|\\?./g).slice(0, 1 + offset).join('').length;
  return {from: token.from + start, to: token.from + start + source.slice(start).match(/^([\w.@]+|[^])/)[0].length, message};
}
