/** What happened, and what clients asked, as lists that grow at their end. */

const MOST_LINES = 200;

const make = (name, text, className = '') => Object.assign(document.createElement(name), { textContent: text, className });

/** Lists that somebody moved away from their end: they stay where they are. */
const left = new WeakSet();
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

/** Calls have a list of their own. */
const isStory = ({ text }) => !/^client \d+ (asks|learns|never learns)/.test(text);

export function showStory(list, said, film) {
  const lines = [];
  for (let at = said.length - 1; at >= 0 && lines.length < MOST_LINES; at--) {
    if (isStory(said[at])) lines.unshift({ ...said[at], key: `${said[at].t} ${said[at].text}` });
  }
  fill(list, lines, ({ t, text }) => {
    const item = document.createElement('li');
    item.append(make('time', film.timeInWords(t)), text);
    return item;
  });
}

export function showCalls(list, calls) {
  const lines = [...calls.values()].slice(-MOST_LINES).map((call) => ({ ...call, key: `${call.id} ${call.state}` }));
  fill(list, lines, ({ node, asks, state, told }) => {
    const item = document.createElement('li');
    item.append(`${asks} through ${node ? `node ${node}` : 'the network'}: `, make('span', told || 'waits', state));
    return item;
  });
}
