// Schedules the rounds of two builds. Results at the same index are compared.

/** Both builds keep running, and rounds alternate: A B A B. */
export async function sideBySide(sides, open, rounds) {
  const heard = sides.map(() => []);
  const opened = [];
  for (const side of sides) opened.push(await open(side));
  for (let round = 0; round < rounds; round++) {
    for (const [index, { round: run }] of opened.entries()) heard[index].push(await run());
  }
  for (const { close } of opened) await close();
  return heard;
}

/** Time for overdue timers to run after SIGCONT. */
const SETTLE_MS = 1000;

/**
 * Alternates rounds, but suspends the inactive build with SIGSTOP. An idle RocketMQ uses most of a core, and machine
 * speed varies too much to run the builds one after the other.
 */
export async function alternateSuspended(sides, open, rounds) {
  const heard = sides.map(() => []);
  const opened = [];
  try {
    for (const side of sides) {
      opened.push(await open(side));
      side.signal('SIGSTOP');
    }
    for (let round = 0; round < rounds; round++) {
      for (const [index, { round: run }] of opened.entries()) {
        sides[index].signal('SIGCONT');
        await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
        heard[index].push(await run());
        sides[index].signal('SIGSTOP');
      }
    }
  } finally {
    // Resume even after a failure: a suspended process cannot shut down.
    for (const side of sides) side.signal('SIGCONT');
  }
  for (const { close } of opened) await close();
  return heard;
}
