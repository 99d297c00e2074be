/**
 * The text of a run. It says everything, so a link has nothing else, and a new history begins by changing the text: what came after
 * the present moment is cut off, and what was done is written down.
 */

/** How much more is played when the end comes near. */
const MORE_SECONDS = 20;

const milliseconds = (seconds) => Math.max(0, Math.ceil(seconds * 1000 - 1e-6));

/** A message may arrive before the next whole millisecond. This is the first microsecond at which all that is seen has happened. */
const exactly = (seconds) => `${(Math.round(seconds * 1e6 + 1) / 1e6).toFixed(6)}s`;
const OF_MESSAGE = /^(hold|release|deliver|drop|duplicate) \d+$/;

/** A scenario: commands, a line each, in which time passes by `run`. */
class ScenarioRun {
  constructor(text) {
    this.text = text;
  }

  /** Whether it may go on for ever. */
  get isOpen() {
    return true;
  }

  /** Whether a command can be done in it. */
  can(command) {
    if (command.startsWith('diverge')) return / check-ms=/.test(this.text);
    return !/^\S+-snapshots? /.test(command) || / snapshot-bytes=/.test(this.text);
  }

  /** Adds a line and changes none, because only then does the longer film begin with all the events of this one. */
  longer() {
    const lines = this.text.trimEnd().split('\n');
    // What commands print lasts from a rule to an empty line, and is not played.
    if (lines.findLast((line) => /^(----)?$/.test(line.trim()))?.trim()) lines.push('');
    return new ScenarioRun([...lines, `run ${MORE_SECONDS}s`, ''].join('\n'));
  }

  /** The same up to a moment, and then what is done. `shown` is the last event of that moment: several commands may have one time. */
  act(film, { time, event: shown }, command) {
    const kept = [];
    const source = this.text.split('\n');
    const span = (seconds) => (OF_MESSAGE.test(command) ? exactly(seconds) : `${milliseconds(seconds)}ms`);
    // The cluster and the load that it begins with belong to every history, however early it branches off.
    const setUpEnds = film.lines.find(({ text }, at) => at > 0 && !text.startsWith('load '))?.line ?? Infinity;
    let read = 0;
    for (const { line, text, from, to, event } of film.lines) {
      const isToCome = from > time || (from === time && event > shown);
      if (isToCome && line >= setUpEnds) break;
      // What was expected of a test counts no more: the history is another one.
      kept.push(...source.slice(read, line - 1).filter((other) => other.startsWith('#')));
      read = line;
      const [, name, node] = /^(run|settle|campaign)\b *(\d*)/.exec(text) ?? [];
      if (to <= time || !name) {
        kept.push(text);
      } else {
        // What a campaign begins with: all patience is gone.
        if (name === 'campaign') kept.push(`leap ${node} 2s`);
        if (time > from) kept.push(`run ${span(time - from)}`);
      }
    }
    return new ScenarioRun([...kept, command, `run ${MORE_SECONDS}s`, ''].join('\n'));
  }
}

/** What the simulator calls the commands of a scenario. */
const ACTIONS = [
  [/^(crash|start|stop|wipe|isolate) (\d+)$/, '$1 node=$2'],
  [/^take-snapshot (\d+)$/, 'take-snapshot node=$1'],
  [/^powercut (\d+) (\S+)$/, 'power-cut node=$1 fate=$2'],
  [/^pause (\d+) (\d+)s$/, 'pause node=$1 ms=$2000'],
  [/^cut (\d+)>(\d+)$/, 'one-way from=$1 to=$2'],
  [/^partition ([\d,]+)$/, (all, nodes) => `split island=${nodes.replaceAll(',', '+')}`],
  [/^heal$/, 'reconnect'],
  [/^transfer \d+ (\d+)$/, 'transfer successor=$1'],
  [/^change \d+ remove=(\d+)$/, 'remove node=$1'],
  [/^join \d+\nchange \d+ add=(\d+)$/, 'add node=$1'],
  [/^join \d+\nchange \d+ add=(\d+) remove=(\d+)$/, 'replace node=$2 by=$1'],
  [/^readmit \d+ (\d+)$/, 'readmit node=$1'],
];

/** The actions of a plan that do what a command does; null if there are none. A link can be cut only after its node has joined. */
function actionsOf(command) {
  const cuts = command.match(/^cut .*/gm) ?? [];
  const parts = [command.replaceAll(/^cut .*\n?/gm, ''), ...cuts].filter(Boolean);
  const forms = parts.map((part) => ACTIONS.find(([form]) => form.test(part)));
  return forms.every(Boolean) ? parts.map((part, at) => part.replace(...forms[at])) : null;
}

/** A plan of the simulator, on one line: `seed=7 nodes=5; 0.350s crash node=2`. Its end is part of it. */
class PlanRun {
  constructor(text) {
    this.text = text;
  }

  get isOpen() {
    return false;
  }

  longer() {
    return this;
  }

  can(command) {
    return Boolean(actionsOf(command)) && (!command.startsWith('take-snapshot') || / snapshot-log-bytes=/.test(this.text));
  }

  /** Null for what a plan cannot say. */
  act(film, { time, event }, command) {
    const added = actionsOf(command);
    if (!added) return null;
    const [head, ...actions] = this.text.trim().split(/;\s*/);
    // Several may have one time. The story tells each when it is done.
    const told = film.stateAt(event).said.filter(({ text }) => text.startsWith('--- ')).length;
    const kept = actions.sort((a, b) => Number.parseFloat(a) - Number.parseFloat(b)).slice(0, told);
    const at = (milliseconds(time) / 1000).toFixed(3);
    return new PlanRun([head, ...kept, ...added.map((action) => `${at}s ${action}`)].join('; '));
  }
}

/** What real nodes wrote down. */
class JournalRun {
  isOpen = false;

  constructor(text) {
    this.text = text;
  }

  can() {
    return false;
  }

  longer() {
    return this;
  }

  act() {
    return null;
  }
}

/** Why the simulator did not follow a command of a scenario; empty if it did. */
export function refusalOf(film, command) {
  const [, line, reason] = /^line:\d+: '(.*?)': (.*?)(?: \(usage: .*)?$/s.exec(film.error) ?? [];
  return film.isRefused && command.split('\n').includes(line) ? `'${line}' was not done: ${reason}` : '';
}

export function runOf(text) {
  if (text.trim().startsWith('journals')) return new JournalRun(text.trim());
  return text.trimStart().startsWith('seed=') ? new PlanRun(text) : new ScenarioRun(text);
}
