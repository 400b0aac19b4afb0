// The frame of the page: the login, the navigation and the theme. The first view comes with it; the others are loaded at their first use.
import {render} from 'preact';
import ClusterView from './cluster/view.js';
import {api, connect, may} from './parts/api.js';
import {Failure, html, link, useEffect, useEvent, useLoad, useState} from './parts/dom.js';

const VIEWS = [
  {name: 'cluster', title: 'Cluster', component: ClusterView, needs: ['GET /_cluster/health', 'GET /_cluster/state', 'GET /_nodes']},
  {name: 'indices', title: 'Indices', needs: ['GET /_resolve/index/{index}']},
  {name: 'explore', title: 'Explore', needs: ['GET /_resolve/index/{index}', 'GET /_field_caps', 'GET /_search']},
  {name: 'queries', title: 'Queries', needs: []},
  {name: 'alerts', title: 'Alerts', needs: ['GET /_plugins/_alerting/monitors/alerts']},
  {name: 'insights', title: 'Insights', needs: ['GET /_insights/top_queries']},
  {name: 'workloads', title: 'Workloads', needs: ['GET /_wlm/stats']},
];

const darkSystem = matchMedia('(prefers-color-scheme: dark)');

function applyTheme() {
  document.documentElement.dataset.theme = localStorage.getItem('diagon.theme') ?? (darkSystem.matches ? 'dark' : 'light');
  dispatchEvent(new Event('theme'));
}

function toggleTheme() {
  const isDark = document.documentElement.dataset.theme !== 'dark';
  if (isDark === darkSystem.matches) localStorage.removeItem('diagon.theme');
  else localStorage.setItem('diagon.theme', isDark ? 'dark' : 'light');
  applyTheme();
}

const Brand = () => html`<span class="brand"><img src="icon.svg" alt="" width="24" height="24" />Diagon Search</span>`;

function Login({onLogin}) {
  const [error, setError] = useState();
  function submit(event) {
    event.preventDefault();
    const {user, password} = Object.fromEntries(new FormData(event.target));
    const basic = btoa(String.fromCharCode(...new TextEncoder().encode(`${user}:${password}`)));
    connect(user ? `Basic ${basic}` : `Bearer ${password}`).then(onLogin, setError);
  }
  useEffect(() => document.querySelector('[name=user]').focus(), []);
  return html`
    <main class="login">
      <form class="card" onSubmit=${submit}>
        <h1><${Brand} /></h1>
        <label>User<input name="user" autocomplete="username" autocapitalize="none" /></label>
        <label>Password, or a token without a user<input name="password" type="password" autocomplete="current-password" required /></label>
        <${Failure} error=${error} />
        <button class="primary">Log in</button>
      </form>
    </main>`;
}

function View({view, parameters}) {
  const {value: module, error} = useLoad(() => import(`./${view.name}/view.js`), []);
  const component = view.component ?? module?.default;
  useEffect(() => void (document.title = `${view.title} · Diagon Search`), []);
  return component ? html`<${component} parameters=${parameters} />` : html`<${Failure} error=${error} />`;
}

function Console() {
  useEvent('hashchange');
  const [, name, query] = location.hash.match(/^#?\/?([^?]*)\??(.*)/);
  const views = VIEWS.filter(view => may(...view.needs));
  const current = views.find(view => view.name === name) ?? views[0];
  return html`
    <header class="top">
      <${Brand} />
      <nav aria-label="Views">${views.map(view => html`<a href=${link(view.name)} aria-current=${view === current && 'page'}>${view.title}</a>`)}</nav>
      <span class="row">
        ${api.user && html`<span class="muted">${api.user}</span><button class="quiet" onClick=${() => location.reload()}>Log out</button>`}
        <button class="quiet" aria-label="Switch between light and dark" onClick=${toggleTheme}>
          <svg width="16" height="16" viewBox="0 0 16 16"><circle cx="8" cy="8" r="6.5" fill="none" stroke="currentColor" stroke-width="1.5" /><path d="M8 1.5a6.5 6.5 0 0 1 0 13z" fill="currentColor" /></svg>
        </button>
      </span>
    </header>
    <main class=${current.name}><${View} key=${current.name} view=${current} parameters=${new URLSearchParams(query)} /></main>`;
}

const placeholder = document.querySelector('.top');

function show(page) {
  placeholder.remove();
  render(page, document.body);
}

const showConsole = () => show(html`<${Console} />`);
const showLogin = () => show(html`<${Login} onLogin=${showConsole} />`);

darkSystem.addEventListener('change', applyTheme);
applyTheme();
addEventListener('unauthorized', showLogin);
if (document.documentElement.dataset.login === 'true') showLogin();
else connect('').then(showConsole, error => show(html`<main><${Failure} error=${error} /></main>`));
