// The frame around the pages: navigation, shortcuts, the theme, and the state of the connection. Start reading here.
import {currentRoute, go, href, useLive} from './api.js';
import {Backups} from './backups.js';
import {Cluster} from './cluster.js';
import {h, render, tags, useLayoutEffect, useState} from './dom.js';
import {dateTime} from './format.js';
import {Methods} from './methods.js';
import {Objects} from './objects.js';
import {Overview} from './overview.js';
import {Pools} from './pools.js';
import {alert, badge, loaded, muted} from './widgets.js';
import {Workflows} from './workflows.js';

const {a, b, button, div, h1, header, img, main, nav} = tags;

const PAGES = [
  {title: 'Overview', view: Overview},
  {title: 'Methods', view: Methods, needsProcess: true},
  {title: 'Pools', view: Pools, needsProcess: true},
  {title: 'Objects', view: Objects},
  {title: 'Workflows', view: Workflows},
  {title: 'Backups', view: Backups},
  {title: 'Cluster', view: Cluster, needsProcess: true},
].map(page => ({...page, id: page.title.toLowerCase()}));

function useListener(type, listener) {
  useLayoutEffect(() => {
    addEventListener(type, listener);
    return () => removeEventListener(type, listener);
  });
}

function toggleTheme() {
  const {dataset} = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = sessionStorage.theme = isDark ? 'light' : 'dark';
}

function shortcut(event, pages) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.target.matches('input, select')) {
    if (event.key === 'Escape') event.target.blur();
  } else if (event.key === '/') {
    event.preventDefault();
    document.querySelector('main input')?.focus();
  } else if (event.key === 't') {
    toggleTheme();
  } else if (pages[event.key - 1]) {
    go(pages[event.key - 1].id);
  }
}

function Frame({status}) {
  const [route, setRoute] = useState(currentRoute);
  const pages = PAGES.filter(each => status.pid || !each.needsProcess);
  const page = pages.find(each => each.id === route.page) ?? pages[0];
  useListener('hashchange', () => setRoute(currentRoute()));
  useListener('keydown', event => shortcut(event, pages));
  useLayoutEffect(() => {
    document.title = `${page.title} · ${status.title} · Reknit`;
  }, [page]);
  return [
    header({class: 'bar'},
      h1(img({src: 'icon.svg', alt: ''}), 'Reknit'),
      nav(pages.map((each, index) => tab(each, index + 1, each === page, status))),
      div({class: 'tools'},
        b(status.title),
        muted(status.pid ? `process ${status.pid}` : 'store'),
        status.outage ? badge('error', 'offline') : status.pid && badge('good', 'live'),
        button({onClick: toggleTheme, title: 'Shortcut: t'}, 'Theme'))),
    main(
      status.outage && alert(b(status.outage), status.readAt && ` The last reading is of ${dateTime(status.readAt)}.`),
      h(page.view, {status, parameters: route.parameters})),
  ];
}

function tab({id, title}, key, isCurrent, {problems}) {
  const worst = problems.find(each => each.page === id);
  return a({
    href: href(id), class: worst?.level, title: worst?.title ?? `Shortcut: ${key}`,
    'aria-current': isCurrent ? 'page' : null, 'aria-keyshortcuts': key,
  }, title);
}

function App() {
  const result = useLive('status');
  return loaded(result, status => h(Frame, {status: {...status, outage: result.error ?? status.outage}}));
}

document.documentElement.dataset.theme = sessionStorage.theme ?? '';
render(h(App), document.getElementById('app'));
