// The state of a conversation, derived from the events in its lite topic. The worker and the browser both use it.
//
// A worker that takes a prompt first appends `start` with a new claim, which fences earlier workers. Tokens are
// numbered, so an event that is stored or delivered twice changes nothing.
//
//   { type: 'start', turn, claim, prompt }
//   { type: 'token', turn, claim, index, text }
//   { type: 'end', turn, claim }

export class Conversation {
  /** By id, in order: `{ prompt, tokens, claims, isDone }`. */
  turns = new Map();

  apply({ type, turn: id, claim, prompt, index, text }) {
    if (type === 'start' && !this.turns.has(id)) this.turns.set(id, { prompt, tokens: [], claims: [], isDone: false });
    const turn = this.turns.get(id);
    if (turn === undefined || turn.isDone) return;
    if (type === 'start' && !turn.claims.includes(claim)) turn.claims.push(claim);
    if (claim !== turn.claims.at(-1)) return;
    if (type === 'token' && index === turn.tokens.length) turn.tokens.push(text);
    if (type === 'end') turn.isDone = true;
  }
}
