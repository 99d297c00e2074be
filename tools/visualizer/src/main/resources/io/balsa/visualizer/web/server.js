/** What the page asks the program that serves it. Everything is computed there, by the engine itself. */

const RETRY_SECONDS = 2;
const GONE = `The server is gone. Start ./balsa visualize again on this port. The page tries every ${RETRY_SECONDS} seconds.`;

/** Resolves when the server is back; null while it is there. Every request waits for this one promise. */
let absence = null;
let report = () => {};

/** `listener` is told that the server is gone, in words, and an empty text when it is back. */
export const onAbsence = (listener) => (report = listener);

export const pause = () => new Promise((resolve) => setTimeout(resolve, 1000 * RETRY_SECONDS));

const isThere = () => fetch('icon.svg').then(() => true, () => false);

async function awaitReturn() {
  report(GONE);
  do await pause();
  while (!(await isThere()));
  absence = null;
  report('');
}

async function ask(path, parameters, body) {
  const query = new URLSearchParams(parameters);
  for (;;) {
    await absence;
    const answer = await fetch(`${path}?${query}`, body === undefined ? {} : { method: 'POST', body }).catch(() => null);
    if (answer?.ok) return answer;
    if (answer) throw new Error(await answer.text());
    if (await isThere()) throw new Error('The server broke off its answer.');
    absence ??= awaitReturn();
  }
}

/** The film of a run, from an event on. `mistake` names a mutant, or is empty. */
export const film = async (run, mistake, from) => (await ask('film', { mistake, from }, run)).json();

/** Why something is so after an event, in a sentence or two. */
export const why = async (run, mistake, event, about) => (await ask('why', { mistake, event, about }, run)).text();

/** Lessons, and mistakes that can be made: [{name, title, text}], and of a mistake its topic and the rule that it breaks. */
export const lessons = async () => (await ask('lessons', {})).json();
export const mistakes = async () => (await ask('mistakes', {})).json();
