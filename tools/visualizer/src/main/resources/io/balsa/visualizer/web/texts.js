/** What happened, what was done and what clients asked, as lists that grow at their end. */

const MOST_LINES = 200;

const make = (name, text, className = '') => Object.assign(document.createElement(name), { textContent: text, className });

/** Lists that somebody moved away from their end: they stay where they are. */
const left = new Set();
/** Lists that have grown. */
const grown = new Set();

// When this is told the page is laid out. To ask in between would have the browser lay it out once more for each list and moment.
document.addEventListener(
  'scroll',
  ({ target }) => {
    if (target.scrollTop + target.clientHeight < target.scrollHeight - 30) left.add(target);
    else left.delete(target);
  },
  { capture: true, passive: true },
);

/** Moves lists that have grown to their end. Called once, when everything else of a moment is shown. */
export function followTexts() {
  for (const list of grown) if (!left.has(list)) list.scrollTop = 1e9;
  grown.clear();
}

/** Makes every list follow its end again. */
export const followNewestTexts = () => left.clear();

/** Shows these lines; one that is there already stays, so that a screen reader is told only what is new. */
function fill(list, wanted, build) {
  const same = wanted.findIndex((line, at) => list.children[at]?.dataset.key !== line.key);
  const from = same < 0 ? wanted.length : same;
  if (from === wanted.length && from === list.children.length) return;
  while (list.children.length > from) list.lastChild.remove();
  for (const line of wanted.slice(from)) {
    const item = build(line);
    item.dataset.key = line.key;
    list.append(item);
  }
  grown.add(list);
}

export function showStory(list, said, film) {
  const lines = said.slice(-MOST_LINES).map((line) => ({ ...line, key: `${line.t} ${line.text}` }));
  fill(list, lines, ({ t, text }) => {
    const item = document.createElement('li');
    item.append(make('time', film.timeInWords(t)), text);
    return item;
  });
}

/** Calls of clients, or actions. `waiting` gives the words for one that has no outcome yet. */
export function showCalls(list, calls, waiting = () => 'waits') {
  const lines = [...calls.values()].slice(-MOST_LINES).map((call) => {
    const told = call.told || waiting(call);
    return { ...call, told, key: `${call.id} ${call.asks} ${told}` };
  });
  fill(list, lines, ({ id, node, asks, state, told }) => {
    const item = document.createElement('li');
    const way = node ? ` through node ${node}` : id > 0 ? ' through the network' : '';
    item.append(`${asks}${way}: `, make('span', told, state));
    return item;
  });
}
