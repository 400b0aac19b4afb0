// CodeMirror, set up for a sheet of requests.
import {autocompletion, closeBrackets, closeBracketsKeymap} from '@codemirror/autocomplete';
import {defaultKeymap, history, historyKeymap} from '@codemirror/commands';
import {HighlightStyle, StreamLanguage, bracketMatching, syntaxHighlighting} from '@codemirror/language';
import {forceLinting, linter} from '@codemirror/lint';
import {StateEffect, StateField} from '@codemirror/state';
import {Decoration, EditorView, drawSelection, keymap, lineNumbers} from '@codemirror/view';
import {tags} from '@lezer/highlight';
import {complete} from './completion.js';
import {isKeyword, languageOf} from './languages.js';
import {METHODS, requestsAt, requestsOf} from './sheet.js';

const METHOD = new RegExp(`^(${METHODS.join('|')})\\b`, 'i');

/** A token of SQL or PPL in a long string. */
function queryToken(stream, language) {
  if (stream.match(/^'[^']*'/)) return 'string';
  if (stream.match(/^\d[\w.]*/)) return 'number';
  return isKeyword(language, stream.match(/^(`[^`]*`|[\w.@]+|[^])/)[0]) ? 'keyword' : null;
}

function token(stream, state) {
  if (state.language && stream.match('"""')) {
    state.isInLongString = !state.isInLongString;
    return 'string';
  }
  if (state.language && state.isInLongString) return queryToken(stream, state.language);
  if (state.isInLongString || stream.match('"""')) {
    state.isInLongString = !stream.match(/^.*?"""/);
    if (state.isInLongString) stream.skipToEnd();
    return 'string';
  }
  if (stream.eatSpace()) return null;
  if (stream.match(/^(#|\/\/).*/)) return 'comment';
  if (METHOD.test(stream.string.trimStart())) {
    state.depth = 0;
    state.language = languageOf(stream.string);
    return stream.match(METHOD) ? 'keyword' : stream.match(/^\S+/) && 'url';
  }
  if (stream.match(/^"([^"\\]|\\.)*"?/)) return stream.match(/^\s*:/, false) ? 'propertyName' : 'string';
  if (stream.match(/^(-?\d[\d.eE+-]*|true|false|null)/)) return 'number';
  const character = stream.next();
  state.depth += '{['.includes(character) - '}]'.includes(character);
  return null;
}

const language = StreamLanguage.define({
  startState: () => ({depth: 0, isInLongString: false}),
  token,
  indent: (state, after, context) => Math.max(0, state.depth - /^\s*[}\]]/.test(after)) * context.unit,
  languageData: {commentTokens: {line: '#'}, closeBrackets: {brackets: ['{', '[', '"'], before: '}]:,'}, indentOnInput: /^\s*[}\]]$/},
});

const colors = HighlightStyle.define([
  {tag: tags.keyword, color: 'var(--accent)', fontWeight: '700'},
  {tag: tags.url, fontWeight: '600'},
  {tag: tags.propertyName, color: 'var(--accent)'},
  {tag: tags.string, color: 'var(--teal)'},
  {tag: tags.number, color: 'var(--rose)'},
  {tag: tags.comment, color: 'var(--muted)'},
]);

const theme = EditorView.theme({
  '&': {height: '100%', fontSize: '13px'},
  '&.cm-focused': {outline: 'none'},
  '.cm-scroller': {fontFamily: 'var(--mono)', lineHeight: '1.6'},
  '.cm-gutters': {background: 'none', border: 'none', color: 'var(--muted)', paddingLeft: '6px'},
  '.cm-cursor': {borderColor: 'var(--text)'},
  '.cm-line.chosen': {background: 'color-mix(in srgb, var(--accent) 6%, transparent)', boxShadow: 'inset 2px 0 var(--accent)'},
  '.cm-selectionBackground, &.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground': {background: 'var(--selection)'},
  '&.cm-focused .cm-matchingBracket': {background: 'var(--selection)'},
  '.cm-tooltip': {background: 'var(--card)', border: '1px solid var(--line)', borderRadius: '8px', boxShadow: 'var(--shadow)', overflow: 'hidden'},
  '.cm-tooltip.cm-tooltip-autocomplete > ul': {fontFamily: 'var(--mono)'},
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': {padding: '4px 10px'},
  '.cm-tooltip-autocomplete ul li[aria-selected]': {background: 'var(--selection)', color: 'inherit'},
  '.cm-completionDetail': {color: 'var(--muted)', fontStyle: 'normal', marginLeft: '1em'},
  '.cm-lintRange-error': {backgroundImage: 'none', textDecoration: 'underline wavy var(--red)', textUnderlineOffset: '3px'},
});

/** Marks the lines of the requests that would be sent. */
const chosenLines = EditorView.decorations.compute(['doc', 'selection'], ({doc, selection}) => Decoration.set(
  requestsAt(doc.toString(), selection.main).flatMap(request => {
    const first = doc.lineAt(request.from).number;
    return Array.from({length: doc.lineAt(request.to).number - first + 1}, (_, i) => Decoration.line({class: 'chosen'}).range(doc.line(first + i).from));
  })));

/** The errors that the cluster has returned. They last until the next change. */
const setRefusals = StateEffect.define();
const refusals = StateField.define({
  create: () => [],
  update: (before, change) => change.effects.find(effect => effect.is(setRefusals))?.value ?? (change.docChanged ? [] : before),
});

const errors = linter(
  ({state}) => [...requestsOf(state.doc.toString()).flatMap(request => request.error ?? []), ...state.field(refusals)].map(error => ({...error, severity: 'error'})),
  {delay: 400, needsRefresh: ({startState, state}) => startState.field(refusals) !== state.field(refusals)});

/** The editor lives in a shadow root, where its styles need no style element, which the content security policy forbids. Tab leaves it. */
export function createEditor(element, sheet, cursor, {onChange, onSend}) {
  const root = element.attachShadow({mode: 'open'});
  const view = new EditorView({
    doc: sheet,
    selection: {anchor: cursor},
    scrollTo: EditorView.scrollIntoView(cursor),
    root,
    parent: root,
    extensions: [
      keymap.of([{key: 'Mod-Enter', run: () => Boolean(onSend())}, ...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap]),
      lineNumbers(), history(), drawSelection(), closeBrackets(), bracketMatching(), autocompletion({override: [complete], icons: false}),
      language, syntaxHighlighting(colors), theme, chosenLines, refusals, errors, EditorView.lineWrapping,
      EditorView.contentAttributes.of({'aria-label': 'Requests'}),
      EditorView.updateListener.of(update => update.docChanged && onChange(update.state.doc.toString())),
    ],
  });
  return {
    sheet: () => view.state.doc.toString(),
    chosen: () => requestsAt(view.state.doc.toString(), view.state.selection.main),
    mark(places) {
      view.dispatch({effects: setRefusals.of(places)});
      forceLinting(view);
    },
    destroy: () => view.destroy(),
  };
}
