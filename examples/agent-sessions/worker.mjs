// Answers prompts, one at a time per conversation. It keeps no state: if it dies, the next one continues the reply.
import { randomUUID } from 'node:crypto';
import { LiteConsumer, Producer } from '@batonmq/client';
import { Conversation } from './conversation.mjs';
import { scriptedModel as model } from './model.mjs';

const [nameServers] = process.argv.slice(2);
const HISTORY_TIMEOUT_MS = 30_000;

const producer = new Producer({ nameServers });
/** The conversations that are being read, with the listener of each. */
const readers = new Map();
const history = new LiteConsumer({ nameServers, group: 'history', topic: 'replies' }, ({ liteTopic, body }) =>
  readers.get(liteTopic)?.(JSON.parse(body)),
);

/** Reads a conversation up to the `start` of a claim. */
async function readUpTo(id, claim) {
  const conversation = new Conversation();
  let timer;
  try {
    await new Promise((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`could not read the conversation ${id} in time`)), HISTORY_TIMEOUT_MS);
      readers.set(id, (event) => {
        conversation.apply(event);
        if (event.claim === claim) resolve();
      });
      history.subscribe(id, { from: 'first' }).catch(reject);
    });
    return conversation;
  } finally {
    clearTimeout(timer);
    readers.delete(id);
    await history.unsubscribe(id);
  }
}

async function handlePrompt({ liteTopic: id, body }) {
  const { turn, prompt } = JSON.parse(body);
  const claim = randomUUID();
  const append = (event) => producer.send({ topic: 'replies', liteTopic: id, value: { turn, claim, ...event } });

  await append({ type: 'start', prompt });
  const { turns } = await readUpTo(id, claim);
  const { tokens, isDone } = turns.get(turn);
  if (isDone) return;
  const messages = [...turns.values()].flatMap((one) => [
    { role: 'user', content: one.prompt },
    ...(one.isDone ? [{ role: 'assistant', content: one.tokens.join('') }] : []),
  ]);
  let index = tokens.length;
  for await (const text of model.reply({ messages, partial: tokens.join('') })) {
    await append({ type: 'token', index: index++, text });
  }
  await append({ type: 'end' });
}

// The wildcard group gets every conversation. A prompt is redelivered 3 s after its worker has died.
await new LiteConsumer({ nameServers, group: 'workers', topic: 'prompts', invisibleMs: 3000 }, handlePrompt).start();
if (process.connected === false) process.exit();
process.on('disconnect', () => process.exit());
