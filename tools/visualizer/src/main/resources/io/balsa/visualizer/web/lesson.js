/**
 * A lesson is a scenario whose comments are read aloud: the first line is the title, and each paragraph of comments belongs to the
 * commands below it.
 */
export class Lesson {
  /** Each step: what is said, and the first line of the text that it is about. */
  steps = [];

  constructor({ name, title, text }) {
    Object.assign(this, { name, title, text });
    let words = [];
    text.split('\n').forEach((line, at) => {
      if (at === 0) return;
      if (line.startsWith('#')) {
        words.push(line.replace(/^#\s?/, ''));
      } else if (words.length && line.trim() && line !== '----') {
        this.steps.push({ words: words.join(' '), line: at + 1 });
        words = [];
      }
    });
  }

  /** Where a step begins in the film of this lesson: its first command, or the end. */
  beginningOf(film, step) {
    const begins = film.lines.find(({ line }) => line >= (this.steps[step]?.line ?? Infinity));
    return begins ? { time: begins.from, event: begins.event } : { time: film.end, event: film.length };
  }

  /** The step that an event belongs to. */
  stepAt(film, event) {
    const next = this.steps.findIndex((_, step) => this.beginningOf(film, step).event > event);
    return Math.max(0, (next < 0 ? this.steps.length : next) - 1);
  }
}
