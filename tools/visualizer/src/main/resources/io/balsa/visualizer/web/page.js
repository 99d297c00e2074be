/** Puts the parts of the page together: a run, its film, the present moment and what was chosen. */

import { Details, isMeant } from './details.js';
import { Film, changesRole, isNews, isOfMessage } from './film.js';
import { splitByHand } from './knife.js';
import { Lesson } from './lesson.js';
import { Logs, contactOf, joinOf, newIdOf, write } from './logs.js';
import { Ring, draw } from './ring.js';
import { refusalOf, runOf } from './run.js';
import * as server from './server.js';
import { followNewestTexts, followTexts, showCalls, showStory } from './texts.js';

const FREE_PLAY = 'cluster nodes=5 delay-ms=30 snapshot-bytes=100 snapshot-every=1000 check-ms=2000\nload 300ms\nrun 5000ms\n';
/** Real seconds into seconds of the run. */
const SPEEDS = [0.01, 0.03, 0.1, 0.2, 0.5, 1, 3, 10];
const USUAL_SPEED = 0.2;
/** Things are done at whole milliseconds. */
const MILLISECOND = 0.001;
/** Milliseconds between two answers to "why" while time passes. */
const WHY_EVERY = 1000;
/** Before the end of an open run more of it is fetched. */
const AHEAD_SECONDS = 5;

const HINT = 'Then the page says why it is so, and offers what can be done to it.';
const HINT_TO_SPLIT = ' A line drawn through the ring partitions the cluster.';

const $ = (id) => document.getElementById(id);

/** Greys a button out, or not. One that is disabled would lose the keyboard's focus. */
const offer = (id, isPossible) => ($(id).ariaDisabled = String(!isPossible));

class Page {
  // These four change together, when the film is there.
  run = runOf(FREE_PLAY);
  film = new Film();
  mistake = '';
  lesson = null;

  lessons = [];
  /** What each mistake breaks. */
  rules = new Map();
  time = 0;
  speed = USUAL_SPEED;
  isPlaying = false;
  chosen = null;
  /** The step that was asked for; null while the present moment says which it is. */
  askedStep = null;
  /** At the present time, events from this one on are still to come: what is done at a moment has the time of that moment. */
  limit = Infinity;
  /** Where playing stops: a time, and the first event that is not shown any more. */
  stop = { time: Infinity, event: Infinity };

  /** Whether the text of the run has changes that were not played yet. They stay until another run is played. */
  isTextEdited = false;

  #lastFrame = 0;
  /** Resolves when the request for more of the film has ended; null for no request. */
  #extension = null;
  /** The choice whose film is on its way; null for none. Time stands still meanwhile. */
  #loading = null;
  /** Why the user's last wish failed, why the film does not grow, and that the server is gone; each may be empty. */
  #complaint = '';
  #stall = '';
  #absence = '';
  /** What had the keyboard's focus before the details got it; null after a click. */
  #opener = null;
  /** The last question about what was chosen: {topic, at, isAnswered}. Null after a jump in time or to another run. */
  #asked = null;
  /** The action in progress, and those that wait for it. */
  #actions = [];

  constructor() {
    const choose = (thing) => this.choose(thing);
    this.ring = new Ring($('ring'), choose);
    this.logs = new Logs($('logs'), $('logs-end'), choose);
    const parts = { title: $('details-title'), actions: $('actions'), facts: $('facts') };
    this.details = new Details(parts, { act: (command) => this.act(command), choose });
    server.onAbsence((words) => {
      this.#absence = words;
      document.body.classList.toggle('absent', Boolean(words));
      this.#showProblem();
    });
  }

  // The run.

  /**
   * Fetches the film of a choice: {run, mistake, lesson} and a moment. Resolves to whether the page has taken it. If not, the page shows what
   * it showed before, and says why, unless something else was chosen meanwhile. `objection` may give a reason against a film.
   */
  async #load(choice, objection = () => '') {
    this.#loading = choice;
    this.#showChoice();
    const film = new Film();
    const problem = await server.film(choice.run.text, choice.mistake, 0).then(
      (answer) => (film.add(answer).length ? objection(film) : film.error),
      ({ message }) => message,
    );
    if (this.#loading !== choice) return false;
    this.#loading = null;
    if (problem) this.#complain(problem);
    else this.#take(choice, film);
    this.#showChoice();
    return !problem;
  }

  #take({ run, mistake, lesson }, film) {
    Object.assign(this, { run, mistake, lesson, film, isTextEdited: false });
    this.#asked = null;
    this.#extension = null;
    this.#stall = '';
    $('caption').hidden = !lesson;
    $('done').hidden = Boolean(lesson) || !run.can('heal');
    // A plan does not tell whether a fault took effect.
    $('outcomes').dataset.hint = `What is done to the cluster is listed here, with ${run.isOpen ? 'its outcome' : 'the outcome of each request'}.`;
    $('start-over').disabled = !run.can('heal');
    $('rule').hidden = !mistake;
    $('rule-text').textContent = this.rules.get(mistake) ?? '';
    $('message').disabled = $('message-back').disabled = film.find(-1, 1, isOfMessage) < 0;
    for (const button of $('cluster-actions').children) button.disabled = !run.can(button.dataset.command);
    this.#mark();
  }

  #showChoice() {
    const { run, mistake } = this.#loading ?? this;
    // A run that branches off from a lesson keeps its title.
    $('lesson').value = this.lessons.find(({ title }) => run.text.startsWith(`# ${title}\n`))?.name ?? '';
    $('mistake').value = mistake;
    document.body.setAttribute('aria-busy', String(Boolean(this.#loading)));
    this.#remember();
  }

  #complain(problem) {
    this.#complaint = problem;
    this.#showProblem();
  }

  /** What a mistake breaks is told when it happens, which is the last event. */
  #showProblem() {
    const isToCome = this.mistake && this.event < this.film.length - 1;
    const problem = [this.#absence || this.#stall, this.#complaint, isToCome ? '' : this.film.error].filter(Boolean).join('\n');
    $('error').hidden = !problem;
    write($('error'), problem);
  }

  #extend() {
    return (this.#extension ??= this.#fetchMore());
  }

  async #fetchMore() {
    const { film } = this;
    const longer = this.run.longer();
    try {
      const answer = await server.film(longer.text, this.mistake, film.length);
      if (film !== this.film) return;
      film.add(answer);
      this.run = longer;
      this.#stall = '';
      this.#mark();
      this.show();
      if (!this.isPlaying) this.#remember();
    } catch (problem) {
      if (film === this.film) this.#stall = problem.message;
      this.#showProblem();
      await server.pause();
    } finally {
      if (film === this.film) this.#extension = null;
    }
  }

  /** Whether there is more to play than the film has. */
  get #goesOn() {
    return this.run.isOpen && !this.film.error && !this.lesson;
  }

  /**
   * Does something now: what came later is another history. An action extends the run of the one before, so it waits for that film.
   * `command` is a text, or a function that makes it from the state at that time.
   */
  async act(command) {
    if (this.#loading && !this.#actions.length) {
      this.#complain('Nothing was done, because another run was loading.');
      return;
    }
    if (this.#actions.push(command) > 1) return;
    this.#complain('');
    const queue = this.#actions;
    try {
      for (const next of queue) await this.#perform(typeof next === 'function' ? next(this.film.stateAt(this.event)) : next);
    } finally {
      queue.length = 0;
    }
  }

  async #perform(command) {
    const run = this.run.act(this.film, this, command);
    if (!run) {
      this.#complain(`This run cannot be changed by '${command}'. In free play and in lessons it can be done.`);
      return;
    }
    if (!(await this.#load({ run, mistake: this.mistake, lesson: null, event: -1 }, (film) => refusalOf(film, command)))) return;
    // What was done is seen at once, also while time stands still.
    const goesOn = !this.film.error && this.film.lines.at(-1);
    if (goesOn) this.goToEvent(goesOn.event - 1);
    else this.goTo(this.time + MILLISECOND);
    this.#remember();
  }

  // Time.

  goTo(time, limit = Infinity) {
    this.slideTo(time, limit);
    if (!this.isPlaying) this.#remember();
  }

  /** Leaves the address as it is: browsers ignore a page that changes it many times a second. */
  slideTo(time, limit = Infinity) {
    this.time = Math.max(this.film.beginning, Math.min(time, this.film.end));
    this.limit = limit;
    this.stop = { time: Infinity, event: Infinity };
    this.askedStep = null;
    this.#asked = null;
    this.show();
  }

  /** To the moment right after an event. */
  goToEvent(event) {
    if (event >= 0) this.goTo(this.film.event(event).t, event + 1);
    else this.goTo(0);
  }

  /** The last event that is shown. */
  get event() {
    return Math.min(this.film.indexAt(this.time), this.limit - 1);
  }

  setPlaying(isPlaying) {
    this.isPlaying = isPlaying;
    this.show();
    this.#remember();
  }

  /** Plays or pauses. At its end a run begins again. */
  toggle() {
    if (!this.isPlaying && this.time === this.film.end && !this.#goesOn) this.goTo(0);
    // The step of a lesson has ended, and the next ones play.
    if (!this.isPlaying && this.stop.time === Infinity) this.askedStep = null;
    this.setPlaying(!this.isPlaying);
  }

  /** To the next event in a direction that passes a test. If an open run has none ahead, it goes on first. */
  async step(direction, test) {
    const { film, time, event } = this;
    this.isPlaying = false;
    if (direction > 0 && this.#goesOn && film.find(event, direction, test) < 0) {
      this.show();
      await this.#extend();
      const hasMoved = this.isPlaying || film !== this.film || time !== this.time || event !== this.event;
      if (hasMoved) return;
    }
    const next = film.find(event, direction, test);
    if (next >= 0) this.goToEvent(next);
    else this.goTo(direction < 0 ? 0 : this.film.end);
  }

  frame(now) {
    requestAnimationFrame((next) => this.frame(next));
    const passed = Math.min(0.1, (now - this.#lastFrame) / 1000);
    this.#lastFrame = now;
    if (this.isPlaying && !this.#loading) {
      const end = Math.min(this.stop.time, this.film.end);
      this.time = Math.min(end, this.time + passed * this.speed);
      this.limit = this.time === this.stop.time ? this.stop.event : Infinity;
      const isOver = this.time === this.stop.time || !this.#goesOn;
      if (this.time === end && isOver) {
        this.stop = { time: Infinity, event: Infinity };
        this.setPlaying(false);
      }
      if (this.#goesOn && this.film.end - this.time < AHEAD_SECONDS * Math.max(1, this.speed)) this.#extend();
      this.show();
    }
  }

  // What is seen.

  /** Shows the details of something, and gives them the keyboard. Null closes them, and gives it back. */
  choose(thing) {
    if (!$('details').contains(document.activeElement)) this.#opener = document.querySelector(':focus-visible');
    this.chosen = thing;
    if (thing?.kind === 'message') this.isPlaying = false;
    this.show();
    (thing ? $('details-title') : this.#opener)?.focus({ preventScroll: true });
    $('details').scrollTop = 0;
    // In a narrow window the details cover the lower part of the page.
    if (getComputedStyle($('details')).position === 'sticky') $(thing.kind === 'entry' ? 'logs' : 'ring').scrollIntoView({ block: 'nearest' });
    if (!this.isPlaying) this.#remember();
  }

  show() {
    const index = this.event;
    if (index < 0) return;
    const state = this.film.stateAt(index);
    this.ring.show(state, this.time, this.chosen);
    this.logs.show(state, this.chosen);
    showStory($('story'), state.said, this.film);
    showCalls($('calls'), state.calls);
    showCalls($('outcomes'), state.actions, (action) => this.#awaited(action, state));
    $('details').classList.toggle('open', Boolean(this.chosen));
    this.#askWhy(index, this.details.show(state, this.chosen, this.run));
    this.#showTime();
    this.#showProblem();
    if (this.lesson) this.#showCaption();
    followTexts();
  }

  /** What an action without an outcome waits for. */
  #awaited({ began, node }, { nodes }) {
    // After an action in a plan, the page is up to a millisecond further.
    if (!this.isPlaying && this.time - began < 2 * MILLISECOND) return 'waits for time to pass: press Play';
    const leader = nodes.get(nodes.get(node)?.leader);
    return leader?.role === 'LEADER' ? 'no outcome yet' : 'waits for a leader';
  }

  #showTime() {
    for (const id of ['forward', 'message', 'skip']) offer(id, this.#goesOn || this.event < this.film.length - 1);
    $('play').textContent = this.isPlaying ? 'Pause' : 'Play';
    $('clock').max = this.film.end;
    $('clock').value = this.time;
    $('clock').setAttribute('aria-valuetext', `${this.time.toFixed(2)} seconds`);
    $('now').textContent = this.film.timeInWords(this.time);
    if (!this.isTextEdited && document.activeElement !== $('text')) $('text').value = this.run.text;
  }

  /**
   * An answer goes as soon as it is about another moment. While time passes, that is when its gist changes; until then it is renewed now
   * and then, and not before the last answer is there: it is for people.
   */
  async #askWhy(index, { question, gist }) {
    const topic = JSON.stringify([question, this.chosen?.kind, this.isPlaying ? gist : index]);
    const last = this.#asked;
    if (topic !== last?.topic) write($('why'), this.chosen ? '' : HINT + (this.run.can('partition 1') ? HINT_TO_SPLIT : ''));
    else if (!this.isPlaying || !last.isAnswered || performance.now() - last.at < WHY_EVERY) return;
    const asked = { topic, at: performance.now(), isAnswered: false };
    this.#asked = asked;
    if (!question) return;
    const answer = await server.why(this.run.text, this.mistake, this.film.first + index, question).catch((problem) => problem.message);
    asked.isAnswered = true;
    if (asked === this.#asked) write($('why'), answer);
  }

  /** On the line of time: who began to lead, and what was done. */
  #mark() {
    const at = (time, kind) => draw('line', { class: kind, x1: 0, x2: 0, y1: 0, y2: 10, transform: `translate(${(1000 * time) / (this.film.end || 1)})`, 'stroke-width': 3 });
    const marks = [];
    const standings = new Map();
    for (const event of this.film) {
      for (const [id, { role, standing = standings.get(id) }] of Object.entries(event.nodes ?? {})) {
        standings.set(id, standing);
        if (role === 'LEADER') marks.push(at(event.t, 'LEADER'));
        if (role === 'DOWN' && standing !== 'removed') marks.push(at(event.t, 'bad'));
      }
    }
    for (const { text, from } of this.film.lines) if (!/^(run|settle|cluster|load|status|log)(\s|$)/.test(text)) marks.push(at(from, 'done'));
    $('marks').replaceChildren(...marks);
    $('to-end').hidden = !this.film.error;
    $('to-end').textContent = `Go to the failure at ${this.film.timeInWords(this.film.end)}`;
  }

  // Lessons.

  /** Plays what a step is about, and stops before the next. */
  goToStep(step) {
    if (!this.lesson.steps[step]) return;
    const { time, event } = this.lesson.beginningOf(this.film, step);
    this.goTo(time, event + 1);
    this.stop = this.lesson.beginningOf(this.film, step + 1);
    this.askedStep = step;
    this.setPlaying(true);
  }

  #showCaption() {
    const step = this.askedStep ?? this.lesson.stepAt(this.film, this.event);
    const { steps, title } = this.lesson;
    $('caption-title').textContent = title;
    $('caption-text').textContent = steps[step].words;
    $('caption-place').textContent = `${step + 1} of ${steps.length}`;
    offer('caption-back', step > 0);
    offer('caption-next', step < steps.length - 1);
    this.caption = step;
  }

  // Links.

  /** The address says what is seen, or is being loaded: a lesson, or the text of the run; the mistake; the moment, unless it has just begun. */
  get link() {
    const isBeginning = this.isPlaying && this.time === this.film.beginning;
    const { run, mistake, lesson } = this.#loading ?? this;
    const { event, time, step } = this.#loading ?? (isBeginning ? { event: -1 } : this.#moment);
    const address = new URLSearchParams(lesson ? { lesson: lesson.name } : { run: run.text });
    if (mistake) address.set('mistake', mistake);
    for (const [name, value] of Object.entries({ event, time, step })) if (value >= 0) address.set(name, value);
    return new URL(`#${address}`, location.href).href;
  }

  /** The last event that is shown; and where that does not tell them, the time and the step of a lesson, from 1. */
  get #moment() {
    const { film, event, time, askedStep } = this;
    const isOtherStep = this.lesson && askedStep !== null && askedStep !== this.lesson.stepAt(film, event);
    return { event, time: time > film.event(event)?.t ? time : undefined, step: isOtherStep ? askedStep + 1 : undefined };
  }

  /** To a moment that a link names. A time or step that does not fit its event is ignored. */
  #goToMoment({ event, time, step }) {
    const { film } = this;
    const shown = Math.min(event, film.length - 1);
    const isBetween = time > film.event(shown).t && time <= (film.event(shown + 1)?.t ?? film.end);
    this.slideTo(isBetween ? time : film.event(shown).t, shown + 1);
    if (this.lesson?.steps[step - 1]) this.askedStep = step - 1;
    this.show();
  }

  #remember() {
    const { link } = this;
    if (link !== location.href) history.replaceState(null, '', link);
  }

  /** Shows what the parameters of an address name. */
  async open(address) {
    const lesson = this.lessons.find(({ name }) => name === address.get('lesson'));
    const isUnknown = address.has('lesson') && !lesson;
    this.#complain(isUnknown ? `There is no lesson '${address.get('lesson')}'. This is free play.` : '');
    const text = lesson?.text ?? address.get('run') ?? FREE_PLAY;
    const event = !isUnknown && /^\d+$/.test(address.get('event')) ? +address.get('event') : -1;
    const mistake = lesson ? '' : (address.get('mistake') ?? '');
    const [time, step] = ['time', 'step'].map((name) => Number.parseFloat(address.get(name)));
    if (await this.#begin({ run: runOf(text), mistake, lesson, event, time, step })) return;
    // There is no earlier run to go on showing. The text stays, so that it can be corrected.
    if (!this.film.length && !this.#loading && (await this.#begin({ run: runOf(FREE_PLAY), mistake: '', lesson: null, event: -1 }))) {
      this.isTextEdited = true;
      $('text').value = text;
    }
  }

  async #begin(choice) {
    // Actions that wait were meant for the run before.
    this.#actions.length = 0;
    this.#actions = [];
    if (!(await this.#load(choice))) return false;
    // Of a run that broke by itself, its end is what one wants to see.
    const isBroken = this.film.error && !this.mistake;
    this.chosen = null;
    this.logs.followNewest();
    followNewestTexts();
    this.isPlaying = choice.event < 0 && !isBroken;
    if (choice.event >= 0) this.#goToMoment(choice);
    else if (this.lesson) this.goToStep(0);
    else this.goTo(isBroken ? this.film.end : 0);
    this.#remember();
    return true;
  }
}

function addOptions(select, values) {
  for (const { name, title } of values) select.append(new Option(title, name));
}

/** Shows a theme and stores it, or else shows the stored one. */
function useTheme(theme) {
  try {
    if (theme) localStorage.setItem('theme', theme);
    else theme = localStorage.getItem('theme');
  } catch {
    // A browser that blocks storage keeps the theme until a reload.
  }
  if (theme) document.documentElement.dataset.theme = theme;
}

async function begin() {
  useTheme();
  const page = new Page();
  const [texts, mistakes] = await Promise.all([server.lessons(), server.mistakes()]);
  page.lessons = texts.map((text) => new Lesson(text));
  addOptions($('lesson'), page.lessons);
  for (const [label, ofTopic] of Map.groupBy(mistakes, ({ topic }) => topic)) {
    addOptions($('mistake').appendChild(Object.assign(document.createElement('optgroup'), { label })), ofTopic);
  }
  page.rules = new Map(mistakes.map(({ name, rule }) => [name, rule]));
  for (const speed of SPEEDS) $('speed').append(new Option(speed === 1 ? 'real time' : `${speed} ×`, speed, speed === USUAL_SPEED, speed === USUAL_SPEED));

  const on = (id, what, listener) => $(id).addEventListener(what, listener);
  const open = (parameters) => page.open(new URLSearchParams(parameters));
  const openLesson = () => open($('lesson').value ? { lesson: $('lesson').value } : {});
  const openMistake = () => {
    const mistake = mistakes.find(({ name }) => name === $('mistake').value);
    open(mistake ? { mistake: mistake.name, run: mistake.text } : {});
  };
  on('play', 'click', () => page.toggle());
  on('back', 'click', () => page.step(-1, () => true));
  on('forward', 'click', () => page.step(1, () => true));
  on('message-back', 'click', () => page.step(-1, isOfMessage));
  on('message', 'click', () => page.step(1, isOfMessage));
  on('skip', 'click', () => page.step(1, isNews));
  on('clock', 'input', () => {
    page.isPlaying = false;
    page.slideTo(Number($('clock').value));
  });
  on('clock', 'change', () => page.setPlaying(false));
  on('speed', 'change', () => (page.speed = Number($('speed').value)));
  on('lesson', 'change', openLesson);
  on('mistake', 'change', openMistake);
  on('start-over', 'click', () => ($('lesson').value ? openLesson() : openMistake()));
  on('to-end', 'click', () => page.step(1, () => false));
  on('close', 'click', () => page.choose(null));
  on('caption-back', 'click', () => page.goToStep(page.caption - 1));
  on('caption-next', 'click', () => page.goToStep(page.caption + 1));
  for (const edit of ['input', 'change']) on('text', edit, () => (page.isTextEdited = true));
  on('play-text', 'click', () => open({ run: $('text').value, mistake: $('mistake').value }));
  on('share', 'click', async () => {
    page.setPlaying(false);
    const isCopied = await navigator.clipboard?.writeText(page.link).then(() => true, () => false);
    $('share').textContent = isCopied ? 'Copied' : 'Copy it from the address bar';
    setTimeout(() => ($('share').textContent = 'Copy link'), 3000);
  });
  on('theme', 'click', () => {
    const usual = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
    useTheme((document.documentElement.dataset.theme ?? usual) === 'dark' ? 'light' : 'dark');
  });
  const inCluster = {
    Write: (contact) => `write ${contact} r1=${page.film.length % 1000}`,
    'Partition 1,2': () => 'partition 1,2',
    'Add node': (contact, next, join) => `${join}\nchange ${contact} add=${next}`,
    Heal: () => 'heal',
  };
  for (const [words, command] of Object.entries(inCluster)) {
    const button = Object.assign(document.createElement('button'), { type: 'button', textContent: words });
    button.dataset.command = command(1, 9, 'join 9');
    button.addEventListener('click', (event) => {
      if (isMeant(event, button.dataset.command)) page.act((state) => command(contactOf(state), newIdOf(state), joinOf(state)));
    });
    $('cluster-actions').append(button);
  }
  splitByHand($('ring'), page.ring, (nodes) => page.act(`partition ${nodes}`));
  document.addEventListener('keydown', (event) => {
    // Lists of choices keep the arrows up and down, enter and space.
    const isTaken = event.target.matches(event.key === ' ' ? 'textarea, button, select' : 'textarea, #logs-end');
    if (isTaken || event.ctrlKey || event.metaKey || event.altKey) return;
    const test = event.shiftKey ? changesRole : () => true;
    const keys = {
      ' ': () => page.toggle(),
      ArrowLeft: () => page.step(-1, test),
      ArrowRight: () => page.step(1, test),
      Escape: () => page.choose(null),
    };
    if (keys[event.key]) {
      event.preventDefault();
      keys[event.key]();
    }
  });
  // After a click of the mouse the space bar plays again, and does not click once more.
  document.addEventListener('click', (event) => event.detail && event.target.closest('button')?.blur());
  addEventListener('hashchange', ({ newURL }) => open(new URL(newURL).hash.slice(1)));
  requestAnimationFrame((now) => page.frame(now));
  open(location.hash.slice(1));
}

begin();
