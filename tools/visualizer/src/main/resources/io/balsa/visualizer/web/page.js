/** Puts the parts of the page together: a run, its film, the present moment and what was chosen. */

import { Details } from './details.js';
import { Film, changesRole, isNews, isOfMessage } from './film.js';
import { splitByHand } from './knife.js';
import { Lesson } from './lesson.js';
import { Logs, leaderOf } from './logs.js';
import { Ring, draw } from './ring.js';
import { runOf } from './run.js';
import * as server from './server.js';
import { followTexts, showCalls, showStory } from './texts.js';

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

class Page {
  run = runOf(FREE_PLAY);
  film = new Film();
  mistake = '';
  /** What each mistake breaks. */
  rules = new Map();
  time = 0;
  speed = USUAL_SPEED;
  isPlaying = false;
  chosen = null;
  lesson = null;
  /** The step that was asked for; null while the present moment says which it is. */
  askedStep = null;
  /** At the present time, events from this one on are still to come: what is done at a moment has the time of that moment. */
  limit = Infinity;
  /** Where playing stops: a time, and the first event that is not shown any more. */
  stop = { time: Infinity, event: Infinity };

  /** Whether the text of the run has changes that were not played yet. They stay until another run is played. */
  isTextEdited = false;

  #lastFrame = 0;
  #isExtending = false;
  #waits = 0;
  #fetches = 0;
  #asked = '';
  #isAnswered = true;
  /** The action in progress, and those that wait for it. */
  #actions = [];

  constructor() {
    const choose = (thing) => this.choose(thing);
    this.ring = new Ring($('ring'), choose);
    this.logs = new Logs($('logs'), $('logs-end'), choose);
    const parts = { title: $('details-title'), actions: $('actions'), facts: $('facts') };
    this.details = new Details(parts, { act: (command) => this.act(command), choose });
  }

  // The run.

  /** Plays another run. Resolves when the page shows it, or does not: then something else was asked for, or it is no run. */
  async play(run, { time = 0, event = -1, isPlaying = true } = {}) {
    // Time stands still until the other run is there.
    this.#waits++;
    document.body.setAttribute('aria-busy', 'true');
    const film = await this.#fetch(run, new Film());
    this.#waits--;
    document.body.setAttribute('aria-busy', String(this.#waits > 0));
    if (!film) return false;
    this.run = run;
    this.film = film;
    this.isTextEdited = false;
    this.isPlaying = isPlaying && !film.error;
    $('rule').textContent = this.rules.get(this.mistake) ?? '';
    $('message').disabled = $('message-back').disabled = film.find(-1, 1, isOfMessage) < 0;
    for (const button of $('cluster-actions').children) button.disabled = !run.can(button.dataset.command);
    this.#mark();
    // Of a run that broke, its end is what one wants to see.
    if (event < 0) this.goTo(film.error ? film.end : time);
    else this.goToEvent(Math.min(event, film.length - 1));
    return true;
  }

  /** Null when another run was asked for meanwhile, or there is none. */
  async #fetch(run, film) {
    const fetch = ++this.#fetches;
    try {
      const answer = await server.film(run.text, this.mistake, film.length);
      if (fetch !== this.#fetches) return null;
      film.add(answer);
      this.#complain(film.error);
      return film;
    } catch (problem) {
      if (fetch === this.#fetches) this.#complain(problem.message);
      return null;
    }
  }

  #complain(problem) {
    $('error').hidden = !problem;
    $('error').textContent = problem;
  }

  async #extend() {
    const isNear = this.film.end - this.time < AHEAD_SECONDS * Math.max(1, this.speed);
    if (this.#isExtending || !isNear || !this.run.isOpen || this.film.error || this.lesson) return;
    this.#isExtending = true;
    const longer = this.run.longer();
    if (await this.#fetch(longer, this.film)) {
      this.run = longer;
      this.#mark();
    }
    this.#isExtending = false;
  }

  /**
   * Does something now: what came later is another history. An action extends the run of the one before, so it waits for that film.
   * `command` is a text, or a function that makes it from the state at that time.
   */
  async act(command) {
    if (this.#actions.push(command) > 1) return;
    try {
      for (const next of this.#actions) {
        if (!(await this.#perform(typeof next === 'function' ? next(this.film.stateAt(this.event)) : next))) break;
      }
    } finally {
      this.#actions = [];
    }
  }

  /** Resolves to whether the page shows the result. */
  async #perform(command) {
    const run = this.run.act(this.film, this, command);
    if (!run) {
      this.#complain(`This run cannot be changed by '${command}'. In free play and in lessons it can be done.`);
      return false;
    }
    this.#leaveLesson();
    if (!(await this.play(run, { time: this.time + MILLISECOND, isPlaying: this.isPlaying }))) return false;
    // What was done is seen at once, also while time stands still.
    const goesOn = this.film.lines.at(-1);
    if (goesOn) this.goToEvent(goesOn.event - 1);
    this.#remember();
    return true;
  }

  // Time.

  goTo(time, limit = Infinity) {
    this.time = Math.max(this.film.beginning, Math.min(time, this.film.end));
    this.limit = limit;
    this.stop = { time: Infinity, event: Infinity };
    this.askedStep = null;
    this.show();
    if (!this.isPlaying) this.#remember();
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

  /** To the next event in a direction that passes a test. */
  step(direction, test) {
    this.isPlaying = false;
    const next = this.film.find(this.event, direction, test);
    if (next >= 0) this.goToEvent(next);
    else this.goTo(direction < 0 ? 0 : this.film.end);
  }

  frame(now) {
    requestAnimationFrame((next) => this.frame(next));
    const passed = Math.min(0.1, (now - this.#lastFrame) / 1000);
    this.#lastFrame = now;
    if (this.isPlaying && this.#waits === 0) {
      const end = Math.min(this.stop.time, this.film.end);
      this.time = Math.min(end, this.time + passed * this.speed);
      this.limit = this.time === this.stop.time ? this.stop.event : Infinity;
      const isOver = this.time === this.stop.time || !this.run.isOpen || this.film.error || this.lesson;
      if (this.time === end && isOver) {
        this.stop = { time: Infinity, event: Infinity };
        this.setPlaying(false);
      }
      this.#extend();
      this.show();
    }
  }

  // What is seen.

  choose(thing) {
    this.chosen = thing;
    if (thing.kind === 'message') this.isPlaying = false;
    this.show();
  }

  show() {
    const index = this.event;
    if (index < 0) return;
    const state = this.film.stateAt(index);
    this.ring.show(state, this.time, this.chosen);
    this.logs.show(state, this.chosen);
    showStory($('story'), state.said, this.film);
    showCalls($('calls'), state.calls);
    this.#askWhy(index, this.details.show(state, this.chosen, this.run));
    this.#showTime();
    if (this.lesson) this.#showCaption();
    followTexts();
  }

  #showTime() {
    $('play').textContent = this.isPlaying ? 'Pause' : 'Play';
    $('clock').max = this.film.end;
    $('clock').value = this.time;
    $('clock').setAttribute('aria-valuetext', `${this.time.toFixed(2)} seconds`);
    $('now').textContent = this.film.timeInWords(this.time);
    if (!this.isTextEdited && document.activeElement !== $('text')) $('text').value = this.run.text;
  }

  /** While time passes only now and then, and not before the last answer is there: it is for people. */
  async #askWhy(index, about) {
    const moment = this.isPlaying ? Math.floor(performance.now() / WHY_EVERY) : index;
    const question = `${about};${moment};${this.run.text.length};${this.chosen?.kind}`;
    if (question === this.#asked) return;
    if (about !== this.#asked.split(';')[0]) $('why').textContent = '';
    else if (this.isPlaying && !this.#isAnswered) return;
    this.#asked = question;
    this.#isAnswered = !about;
    if (!about) {
      $('why').textContent = this.chosen ? '' : HINT + (this.run.can('partition 1') ? HINT_TO_SPLIT : '');
      return;
    }
    const answer = await server.why(this.run.text, this.mistake, this.film.first + index, about).catch((problem) => problem.message);
    if (question !== this.#asked) return;
    this.#isAnswered = true;
    $('why').textContent = answer;
  }

  /** On the line of time: who began to lead, and what was done. */
  #mark() {
    const at = (time, kind) => draw('line', { class: kind, x1: 0, x2: 0, y1: 0, y2: 10, transform: `translate(${(1000 * time) / (this.film.end || 1)})`, 'stroke-width': 3 });
    const marks = [];
    for (const event of this.film) {
      if (Object.values(event.nodes ?? {}).some((node) => node.role === 'LEADER')) marks.push(at(event.t, 'LEADER'));
      if (Object.values(event.nodes ?? {}).some((node) => node.role === 'DOWN')) marks.push(at(event.t, 'bad'));
    }
    for (const { text, from } of this.film.lines) if (!/^(run|settle|cluster|load|status|log)\b/.test(text)) marks.push(at(from, 'done'));
    $('marks').replaceChildren(...marks);
  }

  // Lessons.

  async learn(lesson, event = -1) {
    this.mistake = '';
    $('mistake').value = '';
    this.lesson = lesson;
    $('lesson').value = lesson.name;
    await this.play(runOf(lesson.text), { event, isPlaying: false });
    if (event < 0) this.goToStep(0);
  }

  /** Plays what a step is about, and stops before the next. */
  goToStep(step) {
    const { time, event } = this.lesson.beginningOf(this.film, step);
    this.goTo(time, event + 1);
    this.stop = this.lesson.beginningOf(this.film, step + 1);
    this.askedStep = step;
    this.setPlaying(true);
  }

  #leaveLesson() {
    this.lesson = null;
    $('lesson').value = '';
    $('caption').hidden = true;
  }

  #showCaption() {
    const step = this.askedStep ?? this.lesson.stepAt(this.film, this.event);
    const { steps, title } = this.lesson;
    $('caption').hidden = false;
    $('caption-title').textContent = title;
    $('caption-text').textContent = steps[step].words;
    $('caption-place').textContent = `${step + 1} of ${steps.length}`;
    $('caption-back').disabled = step === 0;
    $('caption-next').disabled = step === steps.length - 1;
    this.caption = step;
  }

  // Links.

  /** The address says what is seen: a lesson, or the text of the run; the mistake; the time. */
  #remember() {
    const address = new URLSearchParams();
    if (this.lesson) address.set('lesson', this.lesson.name);
    else address.set('run', this.run.text);
    if (this.mistake) address.set('mistake', this.mistake);
    address.set('event', this.event);
    history.replaceState(null, '', `#${address}`);
  }

  async open(address, lessons) {
    const lesson = lessons.find(({ name }) => name === address.get('lesson'));
    const event = Number(address.get('event') ?? -1);
    if (lesson) {
      await this.learn(lesson, event);
      return;
    }
    this.#leaveLesson();
    this.mistake = address.get('mistake') ?? '';
    $('mistake').value = this.mistake;
    const text = address.get('run');
    await this.play(runOf(text ?? FREE_PLAY), { event, isPlaying: event < 0 });
  }
}

function addOptions(select, values) {
  for (const { name, title } of values) select.append(new Option(title, name));
}

async function begin() {
  const page = new Page();
  const [texts, mistakes] = await Promise.all([server.lessons(), server.mistakes()]);
  const lessons = texts.map((text) => new Lesson(text));
  addOptions($('lesson'), lessons);
  addOptions($('mistake'), mistakes);
  page.rules = new Map(mistakes.map(({ name, rule }) => [name, rule]));
  for (const speed of SPEEDS) $('speed').append(new Option(speed === 1 ? 'real time' : `${speed} ×`, speed, speed === USUAL_SPEED, speed === USUAL_SPEED));

  const on = (id, what, listener) => $(id).addEventListener(what, listener);
  const open = () => page.open(new URLSearchParams(location.hash.slice(1)), lessons);
  on('play', 'click', () => page.setPlaying(!page.isPlaying));
  on('back', 'click', () => page.step(-1, () => true));
  on('forward', 'click', () => page.step(1, () => true));
  on('message-back', 'click', () => page.step(-1, isOfMessage));
  on('message', 'click', () => page.step(1, isOfMessage));
  on('skip', 'click', () => page.step(1, isNews));
  on('clock', 'input', () => {
    page.isPlaying = false;
    page.goTo(Number($('clock').value));
  });
  on('speed', 'change', () => (page.speed = Number($('speed').value)));
  on('lesson', 'change', () => {
    const lesson = lessons.find(({ name }) => name === $('lesson').value);
    if (lesson) page.learn(lesson);
    else page.open(new URLSearchParams(), lessons);
  });
  on('mistake', 'change', () => {
    const mistake = mistakes.find(({ name }) => name === $('mistake').value);
    page.open(new URLSearchParams(mistake ? { mistake: mistake.name, run: mistake.text } : {}), lessons);
  });
  on('caption-back', 'click', () => page.goToStep(page.caption - 1));
  on('caption-next', 'click', () => page.goToStep(page.caption + 1));
  for (const edit of ['input', 'change']) on('text', edit, () => (page.isTextEdited = true));
  on('play-text', 'click', () => page.open(new URLSearchParams({ run: $('text').value }), lessons));
  on('share', 'click', async () => {
    page.setPlaying(false);
    const isCopied = await navigator.clipboard?.writeText(location.href).then(() => true, () => false);
    $('share').textContent = isCopied ? 'Copied' : 'Copy it from the address bar';
    setTimeout(() => ($('share').textContent = 'Copy link'), 3000);
  });
  on('theme', 'click', () => {
    const root = document.documentElement;
    const isDark = matchMedia('(prefers-color-scheme: dark)').matches;
    root.dataset.theme = (root.dataset.theme ?? (isDark ? 'dark' : 'light')) === 'dark' ? 'light' : 'dark';
  });
  const inCluster = {
    Write: (leader) => `write ${leader} r1=${page.film.length % 1000}`,
    'Partition 1,2': () => 'partition 1,2',
    'Add node': (leader, next) => `join ${next}\nchange ${leader} add=${next}`,
    Heal: () => 'heal',
  };
  for (const [words, command] of Object.entries(inCluster)) {
    const button = Object.assign(document.createElement('button'), { type: 'button', textContent: words });
    button.dataset.command = command(1, 9);
    button.addEventListener('click', () => page.act((state) => command(leaderOf(state)?.id ?? 1, Math.max(...state.nodes.keys()) + 1)));
    $('cluster-actions').append(button);
  }
  splitByHand($('ring'), page.ring, (nodes) => page.act(`partition ${nodes}`));
  document.addEventListener('keydown', (event) => {
    const isTyping = /^(INPUT|TEXTAREA|SELECT)$/.test(event.target.tagName) || (event.key === ' ' && event.target.tagName === 'BUTTON');
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const test = event.shiftKey ? changesRole : () => true;
    const keys = { ' ': () => page.setPlaying(!page.isPlaying), ArrowLeft: () => page.step(-1, test), ArrowRight: () => page.step(1, test) };
    if (keys[event.key]) {
      event.preventDefault();
      keys[event.key]();
    }
  });
  // After a click of the mouse the space bar plays again, and does not click once more.
  document.addEventListener('click', (event) => event.detail && event.target.closest('button')?.blur());
  addEventListener('hashchange', open);
  await open();
  requestAnimationFrame((now) => page.frame(now));
}

begin();
