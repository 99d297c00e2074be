/** The logs side by side, aligned by index. A table that is changed cell by cell, so that the focus stays where it is. */

/** Pixels of a column and of the names of the nodes. What does not fit comes into sight by moving the slider. */
const COLUMN = 58;
const NAMES = 108;
const LEAST_COLUMNS = 4;

/** Most moments change no text, and to write one that is there already makes the browser build it anew. */
export function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

const element = (name, attributes = {}) => Object.assign(document.createElement(name), attributes);

/** A colour for each term, far from those of its neighbours. The hues run from yellow to violet, because red means a fault. */
export const hueOf = (term) => `hsl(${50 + ((term * 142 + 20) % 230)} 65% 50%)`;

export class Logs {
  #place;
  #choose;
  #columns = [];
  #rows = new Map();
  #seen = null;
  #logged = null;
  #width;
  #slider;
  /** The last column that somebody wants to see; null for the newest, whichever that is. */
  #wanted = null;
  /** What was shown last. */
  #shown = [];

  /** `slider` says which entries are seen. `choose` is told what was clicked: {kind: 'entry', node, index}. */
  constructor(place, slider, choose) {
    this.#place = place;
    this.#slider = slider;
    slider.addEventListener('input', () => this.#goTo(+slider.value));
    this.#choose = choose;
    // To ask for it at every moment would make the browser lay out the page.
    this.#width = place.clientWidth;
    new ResizeObserver(() => {
      this.#width = place.clientWidth;
    }).observe(place);
  }

  /** Shows the newest entries from now on. */
  followNewest() {
    this.#wanted = null;
  }

  #goTo(index) {
    this.#wanted = index >= +this.#slider.max ? null : index;
    this.show(...this.#shown);
  }

  show(state, chosen) {
    this.#shown = [state, chosen];
    const nodes = shownNodes(state);
    const key = [this.#width, this.#wanted, ...nodes.map((node) => [node.id, node.last, node.first, node.commit, node.durable, node.applied, node.snapshots, node.up, node.standing].join())];
    key.push(JSON.stringify(chosen ?? null), leaderOf(state)?.id, JSON.stringify(leaderOf(state)?.peers ?? {}));
    if (this.#seen === key.join(';') && this.#logged === state.logged) return;
    this.#seen = key.join(';');
    this.#logged = state.logged;
    const ids = nodes.map(({ id }) => id);
    const fitting = Math.max(LEAST_COLUMNS, Math.floor((this.#width - NAMES) / COLUMN));
    if (ids.join() !== [...this.#rows.keys()].join() || fitting !== this.#columns.length) this.#layOut(ids, fitting);
    const count = this.#columns.length;
    const last = this.#slide(state, count);
    this.#columns.forEach((head, at) => {
      write(head, `${last - count + 1 + at}`);
    });
    for (const node of nodes) this.#showRow(node, state, last - count + 1, chosen);
  }

  /** Fits the slider to the logs. Returns the last column to show. */
  #slide(state, count) {
    const logs = [...state.logs.values()];
    const newest = logs.reduce((last, log) => Math.max(last, lastOf(log)), count);
    const oldest = logs.reduce((first, log) => Math.min(first, ...log.keys()), newest);
    const least = Math.min(newest, oldest + count - 1);
    const last = Math.max(least, Math.min(newest, this.#wanted ?? newest));
    this.#slider.parentElement.hidden = least === newest;
    Object.assign(this.#slider, { min: least, max: newest, value: last });
    this.#slider.setAttribute('aria-valuetext', `${last - count + 1} to ${last}${last === newest ? ', the newest' : ''}`);
    return last;
  }

  #layOut(ids, columns) {
    const table = element('table');
    const head = table.createTHead().insertRow();
    head.append(element('th', { textContent: 'Index', scope: 'col' }));
    this.#columns = Array.from({ length: columns }, () => element('th', { scope: 'col' }));
    head.append(...this.#columns);
    const body = table.createTBody();
    this.#rows = new Map(ids.map((id) => [id, this.#addRow(body, id, columns)]));
    this.#place.replaceChildren(table);
  }

  #addRow(body, id, columns) {
    const row = body.insertRow();
    const head = element('button', { type: 'button', title: 'Shows where the log of this node ends' });
    head.append(`Node ${id} `, element('small'));
    head.addEventListener('click', () => this.#goTo(lastOf(this.#shown[0].logs.get(id)) + Math.floor(columns / 2)));
    row.append(element('th', { scope: 'row' }));
    row.lastChild.append(head);
    const cells = Array.from({ length: columns }, () => {
      const button = element('button', { type: 'button', hidden: true });
      button.append(element('span'), ' ', element('small'));
      button.addEventListener('click', () => this.#choose({ kind: 'entry', node: id, index: +button.dataset.index }));
      row.insertCell().append(button);
      return button;
    });
    return { head, cells };
  }

  #showRow(node, state, first, chosen) {
    const { head, cells } = this.#rows.get(node.id);
    const log = state.logs.get(node.id) ?? new Map();
    const match = leaderOf(state)?.peers[node.id]?.[1] ?? -1;
    const snapshot = Math.max(0, ...node.snapshots);
    write(head.lastChild, [node.standing, !node.up && !isGone(node) && 'down'].filter(Boolean).join(', '));
    head.closest('tr').classList.toggle('gone', isGone(node));
    cells.forEach((button, at) => {
      const index = first + at;
      const entry = index >= node.first || node.role === 'DOWN' ? log.get(index) : undefined;
      button.hidden = !entry;
      const isUntold = !entry && index >= node.first && index <= node.last;
      const mark = index === match ? 'match' : isUntold ? 'untold' : '';
      button.parentElement.className = index === snapshot ? `${mark} snapshot` : mark;
      if (!entry) return;
      const [term, words] = entry;
      const isChosen = chosen?.kind === 'entry' && chosen.node === node.id && chosen.index === index;
      const fate = index <= node.commit ? 'committed' : index <= node.durable ? 'durable' : '';
      button.dataset.index = index;
      const applied = index <= node.applied ? ' applied' : '';
      button.className = `entry ${fate}${applied}${isChosen ? ' chosen' : ''}`;
      button.style.setProperty('--hue', hueOf(term));
      // Who the members are is read in the panel of the entry.
      const seen = words.replace(/^(members|joint) .*/, '$1');
      write(button.firstChild, seen);
      write(button.lastChild, `term ${term}`);
      button.setAttribute('aria-label', `Entry ${index} of node ${node.id}: ${seen}, term ${term}, ${fate || 'in memory'}${applied && ', applied'}${index === snapshot ? ', the last in the newest snapshot' : ''}`);
    });
  }
}

/** The last index of a log; 0 when it is empty. */
const lastOf = (log) => Math.max(0, ...(log?.keys() ?? []));

/** Whether a node was removed, and has stopped. */
export const isGone = (node) => node.standing === 'removed' && !node.up;

/** Whether nothing is left of a node: it never joined, and its disk is wiped. */
export const isTakenAway = (node) => node.standing === 'joining' && Boolean(node.wiped);

export const shownNodes = (state) => [...state.nodes.values()].filter((node) => !isTakenAway(node));

/** Whether a node counts in majorities. So may one whose standing is not known: journals need not name the members. */
export const isVoting = (node) => !['joining', 'learner', 'removed'].includes(node.standing);

/** Who leads in the latest term; undefined for nobody. */
export function leaderOf(state) {
  const leaders = [...state.nodes.values()].filter((node) => node.role === 'LEADER');
  return leaders.reduce((latest, node) => (latest && latest.term > node.term ? latest : node), undefined);
}

/** The id of the node that gets a request: the leader, or else a running node, if possible one that will hear of the next leader. */
export function contactOf(state) {
  const nodes = [...state.nodes.values()];
  const running = nodes.filter((node) => node.up);
  return (leaderOf(state) ?? running.find((node) => isVoting(node) && node.trouble !== 'rejected') ?? running[0] ?? nodes[0]).id;
}

/** An id that no node has had. */
export const newIdOf = (state) => Math.max(...state.nodes.keys()) + 1;

/** The commands that start a new node. During a partition it gets the cut links of the node that reaches the most running nodes. */
export function joinOf(state) {
  const id = newIdOf(state);
  const running = [...state.nodes.values()].filter((node) => node.up).map((node) => node.id);
  const cutsOf = (node) => state.cuts.filter((ends) => ends.includes(node));
  const missed = (node) => cutsOf(node).filter((ends) => ends.every((end) => running.includes(end))).length;
  const neighbour = running.reduce((best, node) => (missed(node) < missed(best) ? node : best), contactOf(state));
  const cuts = cutsOf(neighbour).map((ends) => `cut ${ends.map((end) => (end === neighbour ? id : end)).join('>')}`);
  return [`join ${id}`, ...cuts].join('\n');
}
