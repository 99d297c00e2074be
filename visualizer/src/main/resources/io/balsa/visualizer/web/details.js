/** What is known of whatever was chosen, why it is so, and what can be done to it. */

import { leaderOf } from './logs.js';
import { titleOf } from './ring.js';

const make = (name, text) => Object.assign(document.createElement(name), { textContent: text });

/** Damage, which can be done whether the node is up or down. */
const toDisk = (node) => [
  ...(node.last ? [['Damage journal', `corrupt ${node.id}`]] : []),
  ...(node.snapshots.length ? [['Damage snapshots', `damage-snapshots ${node.id}`]] : []),
];

/** What can be done to a node: words, and the command of a scenario. */
const toNode = (node, leader) =>
  node.up
    ? [
        ['Crash', `crash ${node.id}`],
        ['Cut off', `isolate ${node.id}`],
        ['Pause 2 s', `pause ${node.id} 2s`],
        ['Campaign now', `campaign ${node.id}`],
        ['Write', `write ${node.id} r1=${Date.now() % 1000}`],
        ['Read', `read ${node.id} r1`],
        ['Take a snapshot', `take-snapshot ${node.id}`],
        ['Power cut', `powercut ${node.id} lost`],
        ['Stall disk 2 s', `stall ${node.id} 2s`],
        ['Slow disk', `slow ${node.id} 200ms`],
        node.full ? ['Make room on disk', `free-space ${node.id}`] : ['Fill disk', `run-out-of-space ${node.id}`],
        ['Fail next write', `fail ${node.id} write`],
        ['Clock leaps 1 s', `leap ${node.id} 1s`],
        ['Stop', `stop ${node.id}`],
        ['Lose all data', `wipe ${node.id}`],
        ['Hand leadership to it', `transfer ${leader} ${node.id}`],
        ['Remove it from the cluster', `change ${leader} remove=${node.id}`],
        ...toDisk(node),
        ['Scrub disk', `scrub ${node.id}`],
        ...(node.trouble ? [] : [['Diverge', `diverge ${node.id}`]]),
      ]
    : [
        ['Start', `start ${node.id}`],
        ['Make room on disk', `${node.full ? 'free-space' : 'empty'} ${node.id}`],
        ...toDisk(node),
      ];

const toLink = ({ from, to }, cuts) => {
  const isCut = (a, b) => cuts.some(([sender, receiver]) => sender === a && receiver === b);
  const direction = (a, b) => [`${isCut(a, b) ? 'Mend' : 'Cut'} ${a} to ${b}`, `${isCut(a, b) ? 'heal' : 'cut'} ${a}>${b}`];
  return [direction(from, to), direction(to, from)];
};

const toMessage = ({ id, heldSince }) => [
  heldSince === undefined ? ['Hold', `hold ${id}`] : ['Let go', `release ${id}`],
  ['Deliver now', `deliver ${id}`],
  ['Lose', `drop ${id}`],
  ['Repeat', `duplicate ${id}`],
];

const list = (values) => (values.length ? values.join(', ') : 'none');

function factsOf(node) {
  const facts = [
    ['Part', node.role === 'PRE_VOTE' ? 'candidate in a pre-vote' : node.role.toLowerCase()],
    ['Term, vote', `${node.term}, ${node.vote ? `node ${node.vote}` : 'nobody'}`],
    ['Leader', node.leader ? `node ${node.leader}` : 'none known'],
    ['Log', `${node.first} to ${node.last}`],
    ['On disk, committed, applied', `${node.durable}, ${node.commit}, ${node.applied}`],
    ['Voters', list(node.members.voters)],
  ];
  if (node.trouble) facts.push(['Trouble', node.trouble]);
  if (node.repairs) facts.push(['Damage repaired', node.repairs]);
  if (node.members.outgoing.length) facts.push(['Voters that leave (joint)', list(node.members.outgoing)]);
  if (node.members.learners.length) facts.push(['Learners', list(node.members.learners)]);
  if (node.snapshots.length) facts.push(['Snapshots of', list(node.snapshots)]);
  for (const [id, [state, match, next]] of Object.entries(node.peers)) {
    facts.push([`Node ${id}`, `has ${match}, gets ${next} next (${state.toLowerCase()})`]);
  }
  return facts;
}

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

  /** Returns what to ask the server why it is so; empty for nothing. */
  show(state, chosen, run) {
    const { title, actions: all, facts, question } = this.#describe(state, chosen);
    const actions = all.filter(([, command]) => typeof command !== 'string' || run.can(command));
    const key = JSON.stringify([title, actions, facts]);
    // What somebody presses must not change below the mouse.
    if (key !== this.#shown && !this.#parts.actions.matches(':active')) {
      this.#shown = key;
      this.#parts.title.textContent = title;
      this.#parts.facts.replaceChildren(...facts.flatMap(([name, value]) => [make('dt', name), make('dd', value)]));
      this.#offer(actions);
    }
    return question;
  }

  /** A button stays as long as there is one at its place, so that the keyboard's focus does. */
  #offer(actions) {
    this.#commands = actions.map(([, command]) => command);
    const { children } = this.#parts.actions;
    while (children.length > actions.length) children[children.length - 1].remove();
    actions.forEach(([text], at) => {
      const button = children[at] ?? this.#addButton(at);
      if (button.textContent !== text) button.textContent = text;
    });
  }

  #addButton(at) {
    const button = Object.assign(make('button', ''), { type: 'button' });
    this.#parts.actions.append(button);
    // A message in the list may have arrived before the button is released. A finger is not :active yet: other buttons would come below it.
    button.addEventListener('pointerdown', (event) => {
      const command = this.#commands[at];
      if (event.pointerType === 'mouse' && event.button === 0 && typeof command !== 'string') this.#choose(command);
    });
    button.addEventListener('click', () => {
      const command = this.#commands[at];
      if (typeof command === 'string') this.#act(command);
      else this.#choose(command);
    });
    return button;
  }

  #describe(state, chosen) {
    switch (chosen?.kind) {
      case 'node': {
        const node = state.nodes.get(chosen.id);
        if (!node) break;
        const facts = node.failure ? [['Failure', node.failure], ...factsOf(node)] : factsOf(node);
        return { title: `Node ${node.id}`, actions: toNode(node, leaderOf(state)?.id ?? node.id), facts, question: `node ${node.id}` };
      }
      case 'link': {
        const isOnIt = ({ from, to }) => [from, to].sort().join() === [chosen.from, chosen.to].sort().join();
        const messages = [...state.messages.values()].filter(isOnIt);
        const choices = messages.slice(0, 8).map((message) => [titleOf(message), { kind: 'message', id: message.id }]);
        return {
          title: `Link between node ${chosen.from} and node ${chosen.to}`,
          actions: [...toLink(chosen, state.cuts), ...choices],
          facts: [['Under way', `${messages.length} messages`]],
          question: '',
        };
      }
      case 'message': {
        const message = state.messages.get(chosen.id);
        if (!message) return { title: 'A message that is under way no more', actions: [], facts: [], question: '' };
        return {
          title: titleOf(message),
          actions: toMessage(message),
          facts: [['Number', `${message.id}`], ['Term', `${message.term}`]],
          question: `message ${message.id}`,
        };
      }
      case 'entry':
        return {
          title: `Entry ${chosen.index} of node ${chosen.node}`,
          actions: [],
          facts: [['It says', state.logs.get(chosen.node)?.get(chosen.index)?.[1] ?? 'nothing any more: it was removed, or is too long ago to be shown']],
          question: `entry ${chosen.node} ${chosen.index}`,
        };
    }
    return {
      title: 'Choose a node, a link, a message or an entry',
      actions: [],
      facts: [],
      question: '',
    };
  }
}
