/** A recorded run, and what was so after each of its events. What an event has is made by the Java class Moment. */

/** Between two states that are kept: a jump back costs at most so many events. */
const KEPT_EVERY = 400;
/** Of each log the newest entries are kept: a busy cluster writes hundreds of thousands. */
const MOST_ENTRIES = 500;

/** What is so at a moment. Parts are replaced and never changed, so that a copy may share them; only logs are copied. */
class State {
  constructor(before) {
    this.nodes = new Map(before?.nodes);
    this.logs = new Map([...(before?.logs ?? [])].map(([id, log]) => [id, new Map(log)]));
    /** The last event that changed a log. */
    this.logged = before?.logged;
    this.messages = new Map(before?.messages);
    this.cuts = before?.cuts ?? [];
    this.calls = new Map(before?.calls);
    /** What was done to the cluster, in the order of the latest news of each. */
    this.actions = new Map(before?.actions);
    this.said = before?.said.slice() ?? [];
  }

  apply(event, messages) {
    if (event.begins) {
      this.nodes.clear();
      this.logs.clear();
      this.messages.clear();
      this.calls.clear();
      this.actions.clear();
      this.cuts = [];
      this.logged = event;
    }
    for (const [id, changed] of Object.entries(event.nodes ?? {})) {
      this.nodes.set(+id, { ...this.nodes.get(+id), id: +id, ...changed });
    }
    for (const [id, changes] of Object.entries(event.logs ?? {})) {
      if (!this.logs.has(+id)) this.logs.set(+id, new Map());
      changeLog(this.logs.get(+id), changes);
      this.logged = event;
    }
    for (const [id] of event.sent ?? []) this.messages.set(id, messages.get(id));
    for (const [id, isHeld] of event.held ?? []) {
      // No copy: only a longer film may tell when the message ends.
      if (this.messages.has(id)) this.messages.set(id, { __proto__: messages.get(id), heldSince: isHeld ? event.t : undefined });
    }
    for (const [id] of event.gone ?? []) this.messages.delete(id);
    if (event.cuts) this.cuts = event.cuts;
    for (const call of event.calls ?? []) this.calls.set(call.id, { ...this.calls.get(call.id), ...call });
    for (const action of event.actions ?? []) {
      const before = this.actions.get(action.id);
      this.actions.delete(action.id);
      this.actions.set(action.id, { began: event.t, ...before, ...action });
    }
    for (const text of event.said ?? []) this.said.push({ t: event.t, text });
  }
}

/** A log maps an index to [term, words]. A change is [index, term, words], or [index] for the end of all from there on. */
function changeLog(log, changes) {
  for (const [index, term, words] of changes) {
    if (term === undefined) {
      for (const known of [...log.keys()]) if (known >= index) log.delete(known);
    } else {
      log.set(index, [term, words]);
      // A map keeps the order in which its keys came.
      if (log.size > MOST_ENTRIES) log.delete(log.keys().next().value);
    }
  }
}

export class Film {
  #events = [];
  #messages = new Map();
  #kept = [new State()];
  #present = { index: -1, state: new State() };

  /** The commands of a scenario: text, number of the line, from when to when each took, and its first event. */
  lines = [];
  /** Which event of the run the first one here is: of a long run that ended the last ones are shown. */
  first = 0;
  /** In seconds, like every time here. */
  end = 0;
  /** The time of day at its beginning, in milliseconds; undefined for a film of simulated time. */
  clock = undefined;
  /** What ended it early, in words; empty when nothing did. */
  error = '';
  /** Whether that is about the text of the run. A violation is not. */
  isRefused = false;

  get length() {
    return this.#events.length;
  }

  /** Adds what a longer run has more. */
  add({ lines, events, first = 0, end, error, isRefused = false, clock }) {
    Object.assign(this, { lines, first, end, error, isRefused, clock });
    for (const event of events) {
      this.#events.push(event);
      for (const [id, from, to, type, term, first, last, commit, positive] of event.sent ?? []) {
        if (!this.#messages.has(id) || event.begins) {
          this.#messages.set(id, { id, from, to, type, term, first, last, commit, positive, sent: event.t, ends: Infinity });
        }
      }
      for (const [id, arrives] of event.gone ?? []) {
        const message = this.#messages.get(id);
        if (message) Object.assign(message, { ends: event.t, arrives });
      }
    }
    return this;
  }

  /** When the first event happened. */
  get beginning() {
    return this.#events[0]?.t ?? 0;
  }

  /** A time in words. */
  timeInWords(time) {
    if (this.clock === undefined) return `${time.toFixed(3)} s`;
    return new Date(this.clock + 1000 * time).toISOString().slice(11, 23);
  }

  event(index) {
    return this.#events[index];
  }

  /** The last event at a time or before it; -1 for none. */
  indexAt(time) {
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#events[middle].t <= time) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** The next event behind one, in a direction, that passes a test; -1 for none. */
  find(index, direction, test) {
    for (let at = index + direction; at >= 0 && at < this.#events.length; at += direction) {
      if (test(this.#events[at])) return at;
    }
    return -1;
  }

  /** What is so after an event. Valid until the next call. */
  stateAt(index) {
    if (index < this.#present.index) {
      const kept = Math.min(Math.floor((index + 1) / KEPT_EVERY), this.#kept.length - 1);
      this.#present = { index: kept * KEPT_EVERY - 1, state: new State(this.#kept[kept]) };
    }
    const { state } = this.#present;
    while (this.#present.index < index) {
      this.#present.index += 1;
      state.apply(this.#events[this.#present.index], this.#messages);
      const done = this.#present.index + 1;
      if (done % KEPT_EVERY === 0 && this.#kept.length === done / KEPT_EVERY) this.#kept.push(new State(state));
    }
    return state;
  }

  /** Every event, for whoever marks them on a line. */
  *[Symbol.iterator]() {
    yield* this.#events;
  }
}

/** Whether an event adds a line to the story. */
export const isNews = (event) => Boolean(event.said);

/** Whether a message was sent, or came to its end. */
export const isOfMessage = (event) => Boolean(event.sent || event.gone);

/** Whether a node changed its part, or came or went. */
export const changesRole = (event) => Object.values(event.nodes ?? {}).some((node) => 'role' in node);
