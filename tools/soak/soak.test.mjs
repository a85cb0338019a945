import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeliveryChecker } from './delivery-checker.mjs';
import { LONG_LIVED_BROKER, nextFailover } from './failovers.mjs';
import { RESOURCES, growthOf, levelOf } from './levels.mjs';

function checkerAfter(events, lanes) {
  const checker = new DeliveryChecker(lanes);
  const methods = { s: 'sending', a: 'acknowledged', f: 'failed', d: 'delivered' };
  for (const event of events.split(' ')) checker[methods[event[0]]](Number(event.slice(1)));
  return checker;
}

test('an acknowledged message that is not delivered is lost', () => {
  assert.deepEqual(checkerAfter('s0 a0 s1 a1 d0').problems(), ['1 acknowledged messages were lost: 1']);
});

test('early deliveries, duplicates and failed sends are not problems', () => {
  const checker = checkerAfter('s0 d0 a0 s1 a1 d1 d1 s2 f2');
  assert.deepEqual(checker.problems(), []);
  assert.deepEqual(checker.counts, { acknowledged: 2, failed: 1, duplicates: 1 });
});

test('a feature whose messages all come again fails', () => {
  assert.deepEqual(checkerAfter('s0 a0 d0 s1 a1 d1 d0 d1').problems(), ['2 deliveries were duplicates']);
});

test('order is checked within a lane, except for failed sends', () => {
  assert.deepEqual(checkerAfter('s0 a0 s2 a2 d2 d0', 2).problems(), ['0 was delivered after 2']);
  assert.deepEqual(checkerAfter('s0 a0 s1 a1 d1 d0', 2).problems(), []);
  assert.deepEqual(checkerAfter('s0 f0 s2 a2 s4 a4 d2 d0 d4', 2).problems(), []);
});

test('a feature without successful sends fails', () => {
  assert.equal(checkerAfter('s0 f0').problems().length, 1);
});

test('the checker forgets delivered messages, and bounds the others', () => {
  const checker = new DeliveryChecker();
  for (let n = 0; n < 100_000; n++) for (const step of ['sending', 'acknowledged', 'delivered']) checker[step](n);
  assert.throws(() => Array.from({ length: 100_000 }, (_, n) => checker.sending(n)), /undelivered/);
});

const series = (valueAt) => Array.from({ length: 180 }, (_, at) => valueAt(at));

test('a ramp followed by a sawtooth is level; steady growth and missing samples are not', () => {
  const isLevel = (valueAt) => levelOf(series(valueAt), { share: 0.1, slack: 5 }).isLevel;
  assert.ok(isLevel((at) => (at === 100 ? null : 2 * Math.min(at, 50) + (at % 20))));
  assert.ok(!isLevel((at) => 100 + at / 3));
  assert.ok(!isLevel((at) => (at < 120 ? 100 : null)));
});

test('a single step or burst is level, but a step in each third is not', () => {
  const isLevel = (valueAt) => levelOf(series(valueAt), RESOURCES.series).isLevel;
  for (const stepAt of [90, 150]) assert.ok(isLevel((at) => (at < stepAt ? 160 : 310)));
  assert.ok(isLevel((at) => (at > 130 && at < 160 ? 310 : 160)));
  assert.ok(!isLevel((at) => 160 + 70 * Math.floor((at + 30) / 60)));
});

test('of a restarted node, only the disk is judged', () => {
  const growing = series((at) => 2 * at);
  const node = Object.fromEntries(Object.keys(RESOURCES).map((key) => [key, growing]));
  assert.equal(growthOf({ a: { ...node, restarts: 0 } }, 30).length, 6);
  assert.equal(growthOf({ a: { ...node, restarts: 0 } }, 10).length, 4);
  assert.match(growthOf({ a: { ...node, restarts: 1 } }, 30).join(), /^a: disk, MB grew [^,]*$/);
});

test('the long-lived broker is never stopped, and is master after every third failover at least', () => {
  for (const elected of [LONG_LIVED_BROKER, 'broker-a/3']) {
    const kinds = [];
    const masters = ['broker-a/2'];
    while (kinds.length < 11) {
      const { kind, to = elected } = nextFailover(masters.at(-1), kinds);
      assert.ok(kind === 'switch' || masters.at(-1) !== LONG_LIVED_BROKER);
      kinds.push(kind);
      masters.push(to);
      assert.ok(masters.length < 3 || masters.slice(-3).includes(LONG_LIVED_BROKER));
    }
    assert.deepEqual(new Set(kinds), new Set(['kill', 'stop', 'switch']));
  }
});
