// One stored object: its history, the changes of a commit, and its state as a tree.
import {go, href, useApi} from './api.js';
import {h, tags, useState} from './dom.js';
import {dateTime, number, shell, withOffset} from './format.js';
import {card, command, loaded, muted, note, table, textBox} from './widgets.js';

const {a, b, button, code, del, details, div, form, ins, li, ol, p, s, span, summary, ul} = tags;

export function StoredObject({parameters, keyOptions, generation, refresh}) {
  const {store, name, key, at, checkpoint, since, until} = parameters;
  const object = {store, name, key};
  const selection = {...object, generation, at: withOffset(at), checkpoint};
  const jump = event => {
    event.preventDefault();
    const [at, since] = [...new FormData(event.target).values()].map(each => each.trim() || null);
    go('objects', {...object, at, since, until: at});
  };
  return [
    div({class: 'trail'},
      p(a({href: href('objects', {store})}, 'All objects'), ` / ${name} `, b(key)),
      form({class: 'tools', onSubmit: jump},
        textBox('at', 'At a time or position', at), textBox('since', 'Compare with a time or position', since),
        button('Show'), refresh)),
    div({class: 'split'},
      h(History, {object, generation, at, checkpoint, until}),
      div({class: 'stack'},
        h(Difference, {query: {...selection, since: withOffset(since)}}),
        h(State, {selection, keyOptions, key: JSON.stringify(object)}))),
  ];
}

function History({object, generation, at, checkpoint, until}) {
  const item = (target, isCurrent, text, ...facts) => li(a(
    {href: href('objects', {...object, until, ...target}), 'aria-current': isCurrent || null},
    code(text), muted(facts.filter(Boolean).join(' · '))));
  const entry = ({position, time, text, remark}) => item({at: position}, at === String(position),
    remark === 'rolled back' ? s(text) : text, `position ${position}`, time && dateTime(time), remark);
  const saved = each => item({checkpoint: each.number}, checkpoint === String(each.number),
    `Checkpoint ${each.number}`, `position ${each.position}`, dateTime(each.written));
  return div({class: 'stack'}, loaded(useApi('history', {...object, generation, until: withOffset(until)}), data => [
    card('Commits',
      div({class: 'pager'},
        (at || until || checkpoint) && a({href: href('objects', object)}, 'Newest'),
        data.older && a({href: href('objects', {...object, at: data.older, until: data.older})}, 'Older')),
      data.entries.length ? ol({class: 'history'}, data.entries.map(entry)) : note('The journal retains none.')),
    data.checkpoints.length > 0
      && card('Checkpoints', null, ol({class: 'history'}, data.checkpoints.map(saved).reverse())),
  ]));
}

function Difference({query}) {
  const result = useApi('difference', query);
  return card(result.data?.title ?? 'Changes', result.data?.truncated && muted('Truncated; reknit diff lists all'),
    loaded(result, ({changes, remark}) => table(changes, {
      'Path': each => code(each.path),
      'Before': each => each.before == null ? muted('absent') : del(code(each.before)),
      'After': each => each.after == null ? muted('removed') : ins(code(each.after)),
    }, remark ?? 'Nothing changed.')));
}

function State({selection, keyOptions}) {
  const result = useApi('state', selection);
  // Open nodes are remembered by their labels, so that they stay open from one commit to the next.
  const [opened] = useState(() => new Set());
  const {name, key, checkpoint} = selection;
  return card(result.data ? `State at position ${result.data.position}` : 'State', null, loaded(result, data => [
    data.remark && note(b(data.remark)),
    ul({class: 'tree'},
      h(Nodes, {data, opened, trail: '', query: {...selection, position: data.position, path: '', offset: 0}})),
    note(command(shell('reknit', 'show', ...checkpoint ? ['--checkpoint', checkpoint] : ['--at', data.position],
      ...keyOptions, key?.startsWith('-') ? '--' : null, data.place, name, key))),
  ]));
}

const Children = properties => loaded(useApi('state', properties.query), data => h(Nodes, {...properties, data}));

function Nodes({data, query, opened, trail}) {
  const [hasMore, setMore] = useState(false);
  const end = query.offset + data.children.length;
  return [
    data.children.map((node, index) => node.type == null
      ? li({class: 'leaf'}, node.label, muted(' = '), span({class: 'value'}, node.value))
      : h(Branch, {
        node, opened, trail: `${trail}/${node.label}`,
        query: {...query, path: `${query.path}/${query.offset + index}`, offset: 0},
      })),
    end < data.count && (hasMore
      ? h(Children, {opened, trail, query: {...query, offset: end}})
      : li(button({onClick: () => setMore(true)}, `Show more (${number(data.count - end)} left)`))),
  ];
}

function Branch({node, query, opened, trail}) {
  const [open, setOpen] = useState(opened.has(trail));
  const onToggle = ({target}) => {
    opened[target.open ? 'add' : 'delete'](trail);
    setOpen(target.open);
  };
  return li(details({open, onToggle},
    summary(node.label, ' ', muted(node.type)),
    open && ul(h(Children, {query, opened, trail}))));
}
