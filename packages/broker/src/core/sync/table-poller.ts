import type { Checksums } from '@batonmq/host';
import { RequestCode, type RemotingCommand } from '@batonmq/remoting';
import type { Metadata } from '../metadata/metadata';
import { bodyOf } from './replicated-table';
import type { SyncSession } from './sync-session';

/** Copies a table that cannot simply be replaced. @param logEnd the local log end before the poll */
export type CustomPoll = (session: SyncSession, logEnd: number) => Promise<void>;

/**
 * Copies whole tables from a Java master, which writes no metadata records.
 * @source SlaveSynchronize
 */
export class TablePoller {
  /** The checksums of the responses that were last applied, by request code. */
  private readonly applied = new Map<number, number>();

  constructor(
    private readonly checksums: Checksums,
    private readonly metadata: Metadata,
    private readonly customPolls: readonly CustomPoll[],
  ) {}

  /**
   * @param topics the response to GET_ALL_TOPIC_CONFIG
   * @param logEnd the local log end before that request
   */
  async poll(session: SyncSession, topics: RemotingCommand, logEnd: number): Promise<void> {
    const { metadata } = this;
    if (metadata.followsLog) {
      metadata.dropKey();
      this.applied.clear();
    }

    const definitions = [...metadata.tables.values()].map(({ definition }) => definition);
    for (const code of new Set(definitions.flatMap(({ poll }) => poll?.code ?? []))) {
      const response = code === RequestCode.GET_ALL_TOPIC_CONFIG ? topics : await session.fetchOptional(code);
      if (response === undefined) continue;
      const checksum = this.checksums.crc32(response.body ?? Buffer.alloc(0));
      if (this.applied.get(code) === checksum) continue;

      const body = bodyOf(response);
      const contents = definitions.flatMap(({ name, poll }) =>
        poll?.code === code ? [[name, new Map(poll.rows(body, logEnd))] as const] : [],
      );
      this.applied.delete(code);
      await session.run(metadata.replace(new Map(contents), logEnd));
      this.applied.set(code, checksum);
    }

    for (const poll of this.customPolls) await poll(session, logEnd);
    metadata.position = logEnd;
    await metadata.flush();
    session.checkOpen();
  }
}
