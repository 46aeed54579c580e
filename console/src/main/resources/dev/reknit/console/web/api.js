// Requests to the server, and the addresses of pages.
import {useEffect, useState} from './dom.js';

const POLL_MILLIS = 1000;

function withQuery(path, parameters) {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value != null)));
  return query ? `${path}?${query}` : path;
}

export const href = (page, parameters = {}) => withQuery(`#${page}`, parameters);

export function go(page, parameters) {
  location.hash = href(page, parameters);
}

export function currentRoute() {
  const [page, query] = location.hash.slice(1).split('?');
  return {page, parameters: Object.fromEntries(new URLSearchParams(query))};
}

async function request(url, signal) {
  try {
    const response = await fetch(url, {signal});
    return response.ok ? {data: await response.json()} : {error: await response.text()};
  } catch {
    return {error: 'The console has stopped. Run reknit console again, and open its new address.'};
  }
}

/** Returns {data, error}. Live data is polled, and its last value outlasts an error. */
export function useApi(endpoint, parameters = {}, live = false) {
  const url = withQuery(`api/${endpoint}`, parameters);
  const [result, setResult] = useState({});
  useEffect(() => {
    const controller = new AbortController();
    let timer;
    (async function load() {
      const answer = await request(url, controller.signal);
      if (!controller.signal.aborted) {
        setResult(last => ({url, data: live ? last.data : undefined, ...answer}));
        timer = live && setTimeout(load, POLL_MILLIS);
      }
    })();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [url, live]);
  return live || result.url === url ? result : {};
}

export const useLive = (endpoint, parameters) => useApi(endpoint, parameters, true);
