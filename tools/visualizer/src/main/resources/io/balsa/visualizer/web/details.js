/** What is known of whatever was chosen, why it is so, and what can be done to it. */

import { contactOf, isGone, isTakenAway, isVoting, joinOf, newIdOf } from './logs.js';
import { titleOf } from './ring.js';

const make = (name, text) => Object.assign(document.createElement(name), { textContent: text });

function keepFirst(parent, count) {
  while (parent.children.length > count) parent.lastChild.remove();
}

/** Damage, which can be done whether the node is up or down. */
const toDisk = (node) => [
  ...(node.last ? [['Corrupt journal', `corrupt ${node.id}`]] : []),
  ...(node.snapshots.length ? [['Corrupt snapshots', `damage-snapshots ${node.id}`]] : []),
];

/** Frees a disk that is full, or else fills that of a running node. */
function toSpace({ id, up, full, filled }) {
  if (full || filled) return [['Free space', `${filled ? 'empty' : 'free-space'} ${id}`]];
  return up ? [['Fill', `run-out-of-space ${id}`]] : [];
}

/** The ways to make a node the leader, if it can become one. */
function toLeadership(node, state) {
  if (!isVoting(node) || node.role === 'LEADER' || node.trouble === 'rejected') return [];
  return [['Campaign', `campaign ${node.id}`], ['Transfer leadership', `transfer ${contactOf(state)} ${node.id}`]];
}

/** The members that the last request to add a node was to remove, and that are still there. */
function replacedBy(id, state) {
  const request = [...state.actions.values()].findLast(({ asks }) => asks?.split(' and ').includes(`add node ${id}`));
  const removed = [...(request?.asks ?? '').matchAll(/remove node (\d+)/g)].map(([, node]) => +node);
  return removed.filter((node) => !['removed', 'joining', undefined].includes(state.nodes.get(node)?.standing));
}

/** The requests that change a node's standing. */
function toMember({ id, standing, trouble }, state) {
  const [contact, next] = [contactOf(state), newIdOf(state)];
  if (standing === 'removed') return [];
  if (standing === 'joining') {
    const replaced = replacedBy(id, state);
    return [
      ['Add member', `change ${contact} add=${id}${replaced.length ? ` remove=${replaced}` : ''}`],
      ['Take away', `wipe ${id}`],
    ];
  }
  return [
    ['Remove member', `change ${contact} remove=${id}`],
    ['Replace', `${joinOf(state)}\nchange ${contact} add=${next} remove=${id}`],
    ...(standing === 'learner' ? [['Promote', `promote ${contact} ${id}`]] : []),
    ...(trouble === 'rejected' ? [['Readmit', `readmit ${contact} ${id}`]] : []),
  ];
}

/** The actions on a node, by group: a label, and the command of a scenario. */
const toNode = (node, state) =>
  node.up
    ? {
        Faults: [
          ['Crash', `crash ${node.id}`],
          ['Partition', `isolate ${node.id}`],
          ['Pause 2 s', `pause ${node.id} 2s`],
          ['Power cut', `powercut ${node.id} lost`],
          ['Clock jump 1 s', `leap ${node.id} 1s`],
          ...(node.trouble ? [] : [['Diverge', `diverge ${node.id}`]]),
        ],
        Disk: [
          ['Stall 2 s', `stall ${node.id} 2s`],
          ['Slow', `slow ${node.id} 200ms`],
          ...toSpace(node),
          ['Fail next write', `fail ${node.id} write`],
          ...(node.standing === 'joining' ? [] : [['Wipe', `wipe ${node.id}`]]),
          ...toDisk(node),
        ],
        Operator: [
          ['Stop', `stop ${node.id}`],
          ['Snapshot', `take-snapshot ${node.id}`],
          ['Scrub', `scrub ${node.id}`],
          ...toLeadership(node, state),
          ...toMember(node, state),
        ],
        Client: [
          ['Write', `write ${node.id} r1=${Date.now() % 1000}`],
          ['Read', `read ${node.id} r1`],
        ],
      }
    : {
        Operator: [['Start', `start ${node.id}`], ...toMember(node, state)],
        Disk: [...toSpace(node), ...toDisk(node)],
      };

const toLink = ({ from, to }, cuts) => {
  const isCut = (a, b) => cuts.some(([sender, receiver]) => sender === a && receiver === b);
  const direction = (a, b) => [`${isCut(a, b) ? 'Heal' : 'Cut'} ${a} to ${b}`, `${isCut(a, b) ? 'heal' : 'cut'} ${a}>${b}`];
  return [direction(from, to), direction(to, from)];
};

const toMessage = ({ id, heldSince }) => [
  heldSince === undefined ? ['Hold', `hold ${id}`] : ['Release', `release ${id}`],
  ['Deliver now', `deliver ${id}`],
  ['Drop', `drop ${id}`],
  ['Duplicate', `duplicate ${id}`],
];

const list = (values) => (values.length ? values.join(', ') : 'none');

function factsOf(node) {
  if (isGone(node)) return [['Standing', node.standing]];
  const { voters, outgoing = [], learners = [] } = node.members ?? {};
  const facts = [
    ['Standing', node.standing ?? 'not in these journals'],
    ['Role', node.role === 'PRE_VOTE' ? 'candidate in a pre-vote' : node.role.toLowerCase()],
    ['Term, vote', `${node.term}, ${node.vote ? `node ${node.vote}` : 'none'}`],
    ['Leader', node.leader ? `node ${node.leader}` : 'none known'],
    ['Log', node.last < Math.max(1, node.first) ? 'empty' : `${node.first} to ${node.last}`],
    ['On disk, committed, applied', `${node.durable}, ${node.commit}, ${node.applied}`],
    ['Voters that it knows', voters ? list(voters) : 'not in its journal'],
  ];
  if (node.trouble) facts.push(['Trouble', node.trouble]);
  if (node.repairs) facts.push(['Damage repaired', node.repairs]);
  if (node.failure) facts.unshift(['Failure', node.failure]);
  if (outgoing.length) {
    facts.push(['Voters before (joint)', list(outgoing)]);
    facts.push(['Voters that leave (joint)', list(outgoing.filter((id) => !voters.includes(id)))]);
  }
  // A node with an empty log lists itself as a learner, whatever its standing is.
  const others = learners.filter((id) => id !== node.id);
  if (others.length) facts.push(['Other learners', list(others)]);
  if (node.snapshots.length) facts.push(['Snapshots of', list(node.snapshots)]);
  for (const [id, [state, match, next]] of Object.entries(node.peers)) {
    facts.push([`Node ${id}`, `has ${match}, gets ${next} next (${state.toLowerCase()})`]);
  }
  return facts;
}

/** Whether a click is to do a command. The second half of a double click would repeat it, or hit the button that undoes it. */
export const isMeant = (click, command) => click.detail < 2 || /^(write|read) /.test(command);

export class Details {
  #parts;
  #act;
  #choose;
  #shown = '';
  #commands = [];

  /** `parts`: title, why, actions and facts, as elements. `act` does a command now; `choose` as for the ring. */
  constructor(parts, { act, choose }) {
    this.#parts = parts;
    this.#act = act;
    this.#choose = choose;
  }

  /** Returns `question`, what to ask the server why it is so (empty for nothing), and `gist`, the facts whose change outdates the answer. */
  show(state, chosen, run) {
    const { title, actions: all, facts, question, gist = [] } = this.#describe(state, chosen);
    const isPossible = ([, command]) => typeof command !== 'string' || run.can(command);
    const actions = Object.entries(all)
      .map(([name, group]) => [name, group.filter(isPossible)])
      .filter(([, group]) => group.length);
    const key = JSON.stringify([title, actions, facts]);
    // What somebody presses must not change below the mouse.
    if (key !== this.#shown && !this.#parts.actions.matches(':active')) {
      this.#shown = key;
      this.#parts.title.textContent = title;
      this.#parts.facts.replaceChildren(...facts.flatMap(([name, value]) => [make('dt', name), make('dd', value)]));
      this.#offer(actions);
    }
    return { question, gist };
  }

  /** A button stays as long as there is one at its place, so that the keyboard's focus does. */
  #offer(groups) {
    this.#commands = groups.map(([, actions]) => actions.map(([, command]) => command));
    const panel = this.#parts.actions;
    const hadFocus = panel.contains(document.activeElement);
    keepFirst(panel, groups.length);
    groups.forEach(([name, actions], row) => {
      const group = panel.children[row] ?? panel.appendChild(Object.assign(make('div', ''), { className: 'actions', role: 'group' }));
      group.setAttribute('aria-label', name);
      keepFirst(group, actions.length);
      actions.forEach(([text], at) => {
        const button = group.children[at] ?? group.appendChild(this.#button(row, at));
        if (button.textContent !== text) button.textContent = text;
      });
    });
    if (hadFocus && !panel.contains(document.activeElement)) (panel.querySelector('button') ?? this.#parts.title).focus();
  }

  #button(row, at) {
    const button = Object.assign(make('button', ''), { type: 'button' });
    // A message in the list may have arrived before the button is released. A finger is not :active yet: other buttons would come below it.
    button.addEventListener('pointerdown', (event) => {
      const command = this.#commands[row][at];
      if (event.pointerType === 'mouse' && event.button === 0 && typeof command !== 'string') this.#choose(command);
    });
    button.addEventListener('click', (event) => {
      const command = this.#commands[row][at];
      if (typeof command !== 'string') this.#choose(command);
      else if (isMeant(event, command)) this.#act(command);
    });
    return button;
  }

  #describe(state, chosen) {
    switch (chosen?.kind) {
      case 'node': {
        const node = state.nodes.get(chosen.id);
        if (!node) break;
        if (isTakenAway(node)) return { title: `Node ${node.id} was taken away`, actions: {}, facts: [], question: '' };
        return {
          title: `Node ${node.id}`,
          actions: isGone(node) ? {} : toNode(node, state),
          facts: factsOf(node),
          question: `node ${node.id}`,
          gist: [node.standing, node.role, node.term, node.leader, node.paused, node.trouble, state.cuts],
        };
      }
      case 'link': {
        const isOnIt = ({ from, to }) => [from, to].sort().join() === [chosen.from, chosen.to].sort().join();
        const messages = [...state.messages.values()].filter(isOnIt);
        const choices = messages.slice(0, 8).map((message) => [titleOf(message), { kind: 'message', id: message.id }]);
        return {
          title: `Link between node ${chosen.from} and node ${chosen.to}`,
          actions: { Link: [...toLink(chosen, state.cuts), ...choices] },
          facts: [['In flight', `${messages.length} messages`]],
          question: '',
        };
      }
      case 'message': {
        const message = state.messages.get(chosen.id);
        if (!message) return { title: 'A message that is no longer in flight', actions: {}, facts: [], question: '' };
        return {
          title: titleOf(message),
          actions: { Message: toMessage(message) },
          facts: [['Number', `${message.id}`], ['Term', `${message.term}`]],
          question: `message ${message.id}`,
        };
      }
      case 'entry':
        return {
          title: `Entry ${chosen.index} of node ${chosen.node}`,
          actions: {},
          facts: [['It says', state.logs.get(chosen.node)?.get(chosen.index)?.[1] ?? 'nothing any more: it was removed, or is too long ago to be shown']],
          question: `entry ${chosen.node} ${chosen.index}`,
          gist: [state.logs.get(chosen.node)?.get(chosen.index), chosen.index <= state.nodes.get(chosen.node)?.commit],
        };
    }
    return {
      title: 'Choose a node, a link, a message or an entry',
      actions: {},
      facts: [],
      question: '',
    };
  }
}
