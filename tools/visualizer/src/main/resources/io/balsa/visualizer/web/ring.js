/** The cluster as a ring: nodes, links, and messages under way. */

import { isGone, isVoting, shownNodes, write } from './logs.js';

const NAMESPACE = 'http://www.w3.org/2000/svg';
const CENTER = { x: 260, y: 260 };
const LEAST_RADIUS = 192;
const SIZE = 54;
/** From the centre of a node to beyond its timer. */
const ROOM = 68;
/** How far from its node a client stands that is in no node's process. */
const OUTSIDE = 52;

export function draw(name, attributes = {}, ...children) {
  const element = document.createElementNS(NAMESPACE, name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  element.append(...children);
  return element;
}

/** Makes something a button for the mouse, the keyboard and a screen reader. */
function asButton(element, label, onChoose) {
  element.setAttribute('role', 'button');
  element.setAttribute('tabindex', '0');
  element.setAttribute('aria-label', label);
  element.addEventListener('click', onChoose);
  element.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      event.stopPropagation();
      onChoose();
    }
  });
  return element;
}

const ROLES = { LEADER: 'leader', CANDIDATE: 'candidate', PRE_VOTE: 'pre-vote', FOLLOWER: 'follower', DOWN: 'down' };

export class Ring {
  #svg;
  #choose;
  #places = new Map();
  #nodes = new Map();
  #links = [];
  #messages = new Map();
  #layers = ['links', 'nodes', 'messages'].map((name) => draw('g', { class: name }));

  /** `choose` is told what was clicked: {kind: 'node', id}, {kind: 'link', from, to} or {kind: 'message', id}. */
  constructor(svg, choose) {
    this.#svg = svg;
    this.#choose = choose;
    svg.append(...this.#layers);
  }

  #layOut(ids) {
    // The picture grows until neighbours do not touch.
    const radius = Math.max(LEAST_RADIUS, ROOM / Math.sin(Math.PI / Math.max(2, ids.length)));
    const half = radius + ROOM;
    this.#svg.setAttribute('viewBox', `${CENTER.x - half} ${CENTER.y - half} ${2 * half} ${2 * half}`);
    this.#places.clear();
    ids.forEach((id, at) => {
      const angle = (2 * Math.PI * at) / ids.length - Math.PI / 2;
      this.#places.set(id, { x: CENTER.x + radius * Math.cos(angle), y: CENTER.y + radius * Math.sin(angle) });
    });
    this.#layers.forEach((layer) => layer.replaceChildren());
    this.#nodes.clear();
    this.#links = [];
    this.#messages.clear();
    ids.forEach((from) => ids.filter((to) => to > from).forEach((to) => this.#addLink(from, to)));
    ids.forEach((id) => this.#addNode(id));
  }

  #addLink(from, to) {
    const [a, b] = [this.#places.get(from), this.#places.get(to)];
    const ends = { x1: a.x, y1: a.y, x2: b.x, y2: b.y };
    const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
    // Each direction is the half that begins at its sender.
    const there = draw('line', { class: 'link', x1: a.x, y1: a.y, x2: middle.x, y2: middle.y });
    const back = draw('line', { class: 'link', x1: b.x, y1: b.y, x2: middle.x, y2: middle.y });
    const choose = () => this.#choose({ kind: 'link', from, to });
    const reach = asButton(draw('line', { class: 'reach', ...ends }), `Link between node ${from} and node ${to}`, choose);
    const group = draw('g', {}, there, back, reach);
    this.#links.push({ from, to, group, there, back });
    this.#layers[0].append(group);
  }

  #addNode(id) {
    const { x, y } = this.#places.get(id);
    const parts = {
      body: draw('circle', { class: 'body', r: SIZE }),
      patience: draw('circle', { class: 'patience', r: SIZE + 8, pathLength: 100, transform: 'rotate(-90)' }),
      name: draw('text', { y: -22 }),
      role: draw('text', { y: -3, class: 'small standing' }),
      term: draw('text', { y: 15, class: 'small' }),
      vote: draw('text', { y: 33, class: 'small' }),
    };
    parts.name.textContent = `Node ${id}`;
    const group = draw('g', { class: 'node', transform: `translate(${x} ${y})` }, ...Object.values(parts).flatMap((part) => [part, ' ']));
    asButton(group, `Node ${id}`, () => this.#choose({ kind: 'node', id }));
    this.#nodes.set(id, { group, ...parts });
    this.#layers[1].append(group);
  }

  /** Shows a moment. `time` may lie between two events: timers and messages move all the time. */
  show(state, time, chosen) {
    const nodes = shownNodes(state);
    const ids = nodes.map(({ id }) => id);
    if (ids.join() !== [...this.#places.keys()].join()) this.#layOut(ids);
    for (const node of nodes) this.#showNode(node, time, chosen);
    const cut = new Set(state.cuts.map(([from, to]) => `${from}>${to}`));
    for (const { from, to, group, there, back } of this.#links) {
      set(group, 'display', isGone(state.nodes.get(from)) || isGone(state.nodes.get(to)) ? 'none' : 'inline');
      there.classList.toggle('cut', cut.has(`${from}>${to}`));
      back.classList.toggle('cut', cut.has(`${to}>${from}`));
    }
    this.#showMessages(state, time, chosen);
  }

  #showNode(node, time, chosen) {
    const { group, patience, role, term, vote } = this.#nodes.get(node.id);
    const isChosen = chosen?.kind === 'node' && chosen.id === node.id;
    const [first, last] = wordsOf(node);
    set(group, 'class', `node ${node.role} ${node.standing ?? ''}${isChosen ? ' chosen' : ''}${node.trouble ? ' troubled' : ''}`);
    write(role, first);
    write(term, isGone(node) || node.standing === 'joining' ? '' : `term ${node.term}`);
    write(vote, node.trouble || last);
    // Whoever speaks to the browser says what is seen.
    set(group, 'aria-label', [`Node ${node.id}`, role.textContent, term.textContent, vote.textContent].filter(Boolean).join(', '));
    const left = node.campaigns === null || !isVoting(node) || node.trouble === 'rejected' ? 0 : Math.max(0, node.campaigns - time);
    set(patience, 'stroke-dasharray', `${Math.min(100, Math.round(left * 100))} 200`);
  }

  /** The nodes on that side of the line through two places that has fewer of them. */
  besides(from, to) {
    const isAbove = ({ x, y }) => (to.x - from.x) * (y - from.y) < (to.y - from.y) * (x - from.x);
    const ids = [...this.#places.keys()];
    const above = ids.filter((id) => isAbove(this.#places.get(id)));
    return 2 * above.length <= ids.length ? above : ids.filter((id) => !above.includes(id));
  }

  #showMessages(state, time, chosen) {
    for (const [id, { group }] of this.#messages) {
      if (!state.messages.has(id)) {
        group.remove();
        this.#messages.delete(id);
      }
    }
    for (const message of state.messages.values()) {
      const place = this.#placeOf(message, time);
      if (!place) continue;
      const { group, dot } = this.#messages.get(message.id) ?? this.#addMessage(message);
      const isChosen = chosen?.kind === 'message' && chosen.id === message.id;
      const held = message.heldSince === undefined ? '' : ' held';
      set(group, 'class', `message ${classOf(message)}${held}${isChosen ? ' chosen' : ''}`);
      dot.setAttribute('cx', place.x);
      dot.setAttribute('cy', place.y);
    }
  }

  #addMessage(message) {
    const carries = message.type === 'APPEND' && message.last >= message.first;
    const dot = draw('circle', { class: 'dot', r: carries ? 10 : 7 });
    const group = draw('g', { class: 'message' }, dot);
    // So many come and go that the keyboard reaches them in the list of a link instead.
    asButton(group, titleOf(message), () => this.#choose({ kind: 'message', id: message.id }));
    group.setAttribute('tabindex', '-1');
    // It moves: when the button is released, the mouse is elsewhere.
    group.addEventListener('pointerdown', (event) => event.button === 0 && this.#choose({ kind: 'message', id: message.id }));
    const shown = { group, dot };
    this.#messages.set(message.id, shown);
    this.#layers[2].append(group);
    return shown;
  }

  #placeOf(message, time) {
    const [from, to] = [this.#endOf(message.from, message.to), this.#endOf(message.to, message.from)];
    if (!from || !to) return null;
    const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
    // From rim to rim, and beside the line, so that the two directions do not cross.
    const rim = SIZE / length;
    const at = rim + (1 - 2 * rim) * wayOf(message, time);
    // Pings and reads often leave together with other messages, and would cover them.
    const aside = (/^(READ_INDEX|OTHER)/.test(message.type) ? 23 : 7) / length;
    return {
      x: from.x + (to.x - from.x) * at - (to.y - from.y) * aside,
      y: from.y + (to.y - from.y) * at + (to.x - from.x) * aside,
    };
  }

  /** A client that is in no node's process has a negative number, and stands outside, near the node that it speaks to. */
  #endOf(id, other) {
    const place = this.#places.get(id > 0 ? id : other);
    if (!place || id > 0) return place;
    const farther = 1 + OUTSIDE / Math.hypot(place.x - CENTER.x, place.y - CENTER.y);
    return { x: CENTER.x + (place.x - CENTER.x) * farther, y: CENTER.y + (place.y - CENTER.y) * farther };
  }
}

/** What stands above and below the term of a node. A voter is named by its role, any other node by its standing. */
function wordsOf(node) {
  const role = node.paused ? 'stands still' : ROLES[node.role];
  if (!node.standing || node.standing === 'voter') return [role, node.vote ? `voted ${node.vote}` : ''];
  return [node.standing, role === 'follower' || isGone(node) ? '' : role];
}

/** How much of its way a message has behind it, from 0 to 1. */
function wayOf({ sent, ends, heldSince }, time) {
  if (heldSince !== undefined) return 0.35;
  // One that is still under way when the film ends: as if it took a moment more.
  const arrives = ends === Infinity ? Math.max(time, sent) + 0.02 : ends;
  return arrives === sent ? 1 : Math.min(1, Math.max(0, (time - sent) / (arrives - sent)));
}

function classOf({ type, positive, first, last }) {
  if (/_REPLY$/.test(type) && !positive && type !== 'READ_INDEX_REPLY') return 'no';
  if (/VOTE/.test(type)) return type.startsWith('PRE') ? 'vote pre' : 'vote';
  // Many, and seldom what one looks for.
  if (type === 'OTHER' || /^READ_INDEX/.test(type)) return 'beat';
  return type === 'APPEND' && last < first ? 'beat' : 'other';
}

/** Attributes are written only when they change: that is what makes many of them cheap. */
function set(element, name, value) {
  if (element.getAttribute(name) !== value) element.setAttribute(name, value);
}

const WORDS = {
  PRE_VOTE_REQUEST: 'asks for a pre-vote',
  VOTE_REQUEST: 'asks for a vote',
  APPEND: 'AppendEntries',
  APPEND_REPLY: 'answer to AppendEntries',
  REQUESTS: 'commands of clients',
  REPLIES: 'outcomes of commands',
  READ_INDEX_REQUEST: 'ping, or question for a read',
  READ_INDEX_REPLY: 'answer to a ping or a read',
  OTHER: 'introduction',
};

/** What a message is, in a few words. */
export function titleOf({ from, to, type, first, last, positive }) {
  const end = (id) => (id > 0 ? `node ${id}` : 'a client');
  let words = WORDS[type] ?? type.toLowerCase().replaceAll('_', ' ');
  if (type === 'APPEND') words = last < first ? 'heartbeat' : first === last ? `entry ${first}` : `entries ${first} to ${last}`;
  if (/VOTE_REPLY$/.test(type)) words = `${type.startsWith('PRE') ? 'pre-vote' : 'vote'} ${positive ? 'granted' : 'refused'}`;
  return `${words}, ${end(from)} to ${end(to)}`;
}
