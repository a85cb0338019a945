import type { Effect } from '../src/core/effect';
import { initialConfiguration, isJoint, type MembershipChange } from '../src/core/configuration';
import type { EventPayload } from '../src/core/event';
import type { Message } from '../src/core/message';
import { createState, type RaftState } from '../src/core/state';
import { step } from '../src/core/step';
import type { Configuration, Entry, History } from '../src/core/types';
import { decodeConfiguration, encodeConfiguration } from '../src/proto/configuration';
import { WriteBatcher } from '../src/write-batcher';

interface Member {
  readonly state: RaftState;
  readonly batcher: WriteBatcher;
  /** Its disk hangs: writes do not end until `sync`. */
  hung: boolean;
  nowMs: number;
}

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

/**
 * Drives a group of cores by script commands. Election timeout 100 ms, heartbeat 20 ms, and no jitter by default, so an
 * idle node campaigns after exactly 100 ms.
 *
 *     group n1 n2 n3                  a fresh group; options: maxAppendBytes=, maxInFlight=, keepEntries=,
 *                                     random= the value of every random draw; histories=1 shows them in requests
 *     node n1 term=3 vote=n2 log=1,1,3     put before the first event: hard state and the terms of its entries; up=50:
 *                                     started 50 ms ago; sole=yes: its last entry makes it the only voter;
 *                                     history=b/2: id and committed index (default with a log: a/1); random= its draws
 *     tick n1 100                     advances its clock by 100 ms and ticks
 *     clock n1 100                    advances its clock without a tick
 *     elect n1                        tick n1 100 and deliver, without output
 *     copy n1>n2                      queues a duplicate of the link's oldest message
 *     deliver [n1>n2 ...]             delivers messages on these links (default: all) until none remain
 *     drop [n1>n2 ...]                drops the messages on these links (default: all)
 *     propose n1 a b | read n1 7 | lease-read n1 7 | transfer n1 n2 | snapshot n1
 *     unreachable n1 n2               what n1 sent to n2 did not arrive
 *     change n1 voters=n4 learners=n5,n6 removed=n2    unknown ids become joining nodes
 *     hang n1 / sync n1               suspends / resumes its disk
 *     show n1 ...                     role, term, log
 *     members n1 ...                  the configuration in force there
 */
export class Script {
  private readonly members = new Map<string, Member>();
  private envelopes: Envelope[] = [];
  private options: Record<string, number> = {};
  private ids: string[] = [];
  private readonly seeds = new Map<string, Record<string, string>>();
  private out: string[] = [];

  run(line: string): string[] {
    this.out = [];
    const [command, ...words] = line.trim().split(/\s+/);
    const node = words[0] ?? '';
    switch (command) {
      case 'group':
        this.group(words);
        break;
      case 'node':
        this.seeds.set(
          node,
          Object.fromEntries(words.slice(1).map((word) => word.split('='))) as Record<string, string>,
        );
        break;
      case 'tick':
        this.member(node).nowMs += Number(words[1]);
        this.handle(node, { kind: 'tick' });
        break;
      case 'clock':
        this.member(node).nowMs += Number(words[1]);
        break;
      case 'elect':
        this.member(node).nowMs += 100;
        this.handle(node, { kind: 'tick' });
        this.deliver([]);
        this.out = [];
        break;
      case 'copy': {
        const envelope = this.envelopes.find((one) => on(one, words));
        if (envelope !== undefined) this.envelopes.push(envelope);
        break;
      }
      case 'deliver':
        this.deliver(words);
        break;
      case 'drop':
        this.envelopes = this.envelopes.filter((envelope) => !on(envelope, words));
        break;
      case 'propose':
        this.handle(node, { kind: 'propose', data: words.slice(1).map((word) => Buffer.from(word)) });
        break;
      case 'read':
        this.handle(node, { kind: 'read', id: Number(words[1]) });
        break;
      case 'lease-read':
        this.handle(node, { kind: 'read', id: Number(words[1]), byLease: true });
        break;
      case 'unreachable':
        this.handle(node, { kind: 'unreachable', peer: words[1] as string });
        break;
      case 'change':
        this.handle(node, { kind: 'change', change: changeOf(words.slice(1)) });
        break;
      case 'members':
        for (const id of words) this.out.push(`${id} ${membersText(this.member(id).state.configuration)}`);
        break;
      case 'transfer':
        this.handle(node, { kind: 'transfer', to: words[1] });
        break;
      case 'snapshot': {
        const index = this.member(node).state.appliedIndex;
        this.handle(node, { kind: 'snapshot-taken', index, data: Buffer.from(`state at ${index}`) });
        break;
      }
      case 'hang':
        this.member(node).hung = true;
        break;
      case 'sync':
        this.member(node).hung = false;
        this.write(node);
        break;
      case 'show':
        for (const id of words) this.show(id);
        break;
      default:
        throw new Error(`no such command: ${line}`);
    }
    return this.out;
  }

  private group(words: readonly string[]): void {
    this.ids = words.filter((word) => !word.includes('='));
    for (const word of words) {
      const [name, value] = word.split('=');
      if (value !== undefined) this.options[name as string] = Number(value);
    }
  }

  private member(id: string): Member {
    let member = this.members.get(id);
    if (member === undefined) {
      const seed = this.seeds.get(id) ?? {};
      const terms = (seed['log'] ?? '').split(',').filter((term) => term !== '');
      const entries = terms.map((term, i): Entry => ({
        index: i + 1,
        term: Number(term),
        kind: 'data',
        data: Buffer.from(`x${i + 1}`),
      }));
      const [historyId, committed] = (seed['history'] ?? (terms.length > 0 ? 'a/1' : '')).split('/');
      const history = historyId ? { id: historyId, committedIndex: Number(committed) } : undefined;
      const term = Number(seed['term'] ?? terms[terms.length - 1] ?? 0);
      const hardState = { term, votedFor: seed['vote'], history };
      const core = {
        id,
        initialVoters: this.ids.map((founder) => ({ id: founder, address: `${founder}:1` })),
        electionTimeoutMs: 100,
        heartbeatMs: 20,
        maxAppendBytes: 1000,
        maxInFlight: 8,
        snapshotChunkBytes: 8,
        keepEntries: 0,
        maxPromotionLag: 1,
        maxClockDrift: 0,
        ...this.options,
      };
      if (seed['sole'] !== undefined) {
        const sole = { ...initialConfiguration([{ id, address: `${id}:1` }]), index: entries.length };
        const last = entries[entries.length - 1] as Entry;
        entries[entries.length - 1] = { ...last, kind: 'config', data: encodeConfiguration(sole) };
      }
      const recovered = { hardState, base: { index: 0, term: 0 }, entries, snapshot: undefined };
      // By default the node started long ago, so its restart lease has expired.
      const startedMs = -Number(seed['up'] ?? 1000);
      member = {
        state: createState(core, recovered, startedMs, 0),
        batcher: new WriteBatcher(),
        hung: false,
        nowMs: 0,
      };
      if (startedMs === -1000) member.state.electionDeadlineMs = 100;
      this.members.set(id, member);
    }
    return member;
  }

  private handle(id: string, what: EventPayload): void {
    const { state, nowMs } = this.member(id);
    const random = Number(this.seeds.get(id)?.['random'] ?? this.options['random'] ?? 0);
    for (const effect of step(state, { what, now: nowMs, random })) this.perform(id, effect);
    this.write(id);
  }

  private perform(id: string, effect: Effect): void {
    const { state, batcher } = this.member(id);
    switch (effect.kind) {
      case 'persist':
        return batcher.add(effect.batch);
      case 'send':
        if (effect.after === 'now' || !batcher.hold(effect)) this.post(id, effect.to, effect.message);
        return;
      case 'apply':
        this.out.push(`${id} applies ${effect.entries.map(entryText).join(' ')}`);
        return;
      case 'restore':
        this.out.push(
          `${id} restores ${effect.snapshot.index}/${effect.snapshot.term} '${String(effect.snapshot.data)}'`,
        );
        return;
      case 'status':
        this.out.push(`${id} is ${state.role} in term ${state.term}, leader ${state.leaderId ?? '-'}`);
        return;
      case 'proposed':
      case 'change-accepted':
        return;
      case 'change-rejected':
        this.out.push(`${id} changes nothing: ${effect.because}`);
        return;
      case 'configured':
        this.out.push(`${id} has ${membersText(effect.configuration)}`);
        return;
      case 'rejected':
        this.out.push(`${id} rejects: ${effect.because}`);
        return;
      case 'read-ready':
      case 'read-failed':
        this.out.push(`${id} ${effect.kind} ${effect.id}`);
        return;
      case 'term-rejected':
        this.out.push(`${id} does not hear ${effect.from} of term ${effect.term}`);
        return;
      case 'history-rejected':
        this.out.push(`${id} does not hear ${effect.from} of history ${effect.id}`);
        return;
      case 'transfer-ended':
        this.out.push(`${id} transfer ended: ${effect.because}`);
        return;
      default:
        return effect satisfies never;
    }
  }

  private write(id: string): void {
    const { batcher, hung } = this.member(id);
    if (hung || batcher.begin() === undefined) return;
    const { hardState, last, released } = batcher.complete();
    for (const { to, message } of released) this.post(id, to, message);
    this.handle(id, { kind: 'persisted', hardState, last });
  }

  private post(from: string, to: string, message: Message): void {
    this.envelopes.push({ from, to, message });
    this.out.push(`  ${from}>${to} ${messageText(message, this.options['histories'] === 1)}`);
  }

  private deliver(links: readonly string[]): void {
    for (let turn = 0; turn < 1000; turn++) {
      const at = this.envelopes.findIndex((envelope) => on(envelope, links));
      if (at === -1) return;
      const [{ from, to, message }] = this.envelopes.splice(at, 1) as [Envelope];
      this.handle(to, { kind: 'message', from, message });
    }
    throw new Error('they do not come to rest');
  }

  private show(id: string): void {
    const { role, term, log, commitIndex } = this.member(id).state;
    const entries = log.range(log.base.index, log.lastIndex).map((entry) => entry.term);
    const base = log.base.index === 0 ? '' : `after ${log.base.index}/${log.base.term} `;
    this.out.push(`${id} ${role} term ${term} log ${base}${entries.join(',') || 'empty'} commit ${commitIndex}`);
  }
}

function on({ from, to }: Envelope, links: readonly string[]): boolean {
  return links.length === 0 || links.includes(`${from}>${to}`);
}

function entryText({ index, term, kind, data }: Entry): string {
  const text = kind === 'config' ? `(${membersText(decodeConfiguration(data, index))})` : String(data);
  return `${index}/${term}:${kind === 'noop' ? 'noop' : text}`;
}

function membersText(configuration: Configuration): string {
  const { voters, outgoing, learners } = configuration;
  const joint = isJoint(configuration) ? ` with ${outgoing.join(' ')}` : '';
  return `voters ${voters.join(' ')}${joint}${learners.length > 0 ? ` learners ${learners.join(' ')}` : ''}`;
}

function changeOf(words: readonly string[]): MembershipChange {
  const change: Record<string, unknown> = {};
  for (const word of words) {
    const [what, ids = ''] = word.split('=') as [string, string];
    change[what] = ids.split(',').map((id) => (what === 'removed' ? id : { id, address: `${id}:1` }));
  }
  return change;
}

function messageText({ kind, ...fields }: Message, withHistory: boolean): string {
  const shown = Object.entries(fields).filter(([name]) => withHistory || name !== 'history');
  const parts = shown.map(([name, value]) => {
    if (name === 'history') return `history=${(value as History).id}/${(value as History).committedIndex}`;
    if (name === 'configuration') return `(${membersText(value as Configuration)})`;
    if (name === 'entries') return `[${(value as unknown as Entry[]).map(entryText).join(' ')}]`;
    return `${name}=${Buffer.isBuffer(value) ? `'${String(value)}'` : String(value)}`;
  });
  return [kind, ...parts].join(' ');
}
