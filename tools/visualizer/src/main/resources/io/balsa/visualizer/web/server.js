/** What the page asks the program that serves it. Everything is computed there, by the engine itself. */

async function ask(path, parameters, body) {
  const query = new URLSearchParams(parameters);
  const answer = await fetch(`${path}?${query}`, body === undefined ? {} : { method: 'POST', body });
  if (!answer.ok) throw new Error(await answer.text());
  return answer;
}

/** The film of a run, from an event on. `mistake` names a mutant, or is empty. */
export const film = async (run, mistake, from) => (await ask('film', { mistake, from }, run)).json();

/** Why something is so after an event, in a sentence or two. */
export const why = async (run, mistake, event, about) => (await ask('why', { mistake, event, about }, run)).text();

/** Lessons, and mistakes that can be made: [{name, title, text}], and the rule that a mistake breaks. */
export const lessons = async () => (await ask('lessons', {})).json();
export const mistakes = async () => (await ask('mistakes', {})).json();
