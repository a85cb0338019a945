import { declareLimit, type Limits } from '@batonmq/host';
import type { RemotingCommand } from '@batonmq/remoting';

const WINDOW_LIMIT = declareLimit('replyWindow');

/** A quarter of the requests that a connection may leave unread. */
const MAX_BYTES = 8 << 20;

/** A reply as it is counted. */
export interface ReplyCost {
  /** Undefined without access control. */
  readonly sender: string | undefined;
  readonly bytes: number;
}

/**
 * Limits one user's unanswered replies to another user or to a replica. Replies need no permission, and would otherwise
 * fill the recipient's buffers, so that the replies which it waits for are rejected.
 */
export class ReplyWindow {
  private readonly pendingBytes = new Map<string, number>();

  constructor(private readonly limits: Limits) {}

  /** @param recipient a user, or a replica's address. @throws Error if the window is full; what `push` throws */
  async run(
    cost: ReplyCost | undefined,
    recipient: string | undefined,
    push: () => Promise<RemotingCommand>,
  ): Promise<RemotingCommand> {
    if (cost?.sender === undefined || cost.sender === recipient) return push();
    const { sender, bytes } = cost;
    const key = JSON.stringify([sender, recipient]);
    if ((this.pendingBytes.get(key) ?? 0) >= MAX_BYTES) {
      throw new Error(
        this.limits.reached(
          WINDOW_LIMIT,
          sender,
          `flow control: ${MAX_BYTES} B of this user's earlier replies are unanswered; try again`,
        ),
      );
    }
    this.add(key, bytes);
    try {
      return await push();
    } finally {
      this.add(key, -bytes);
    }
  }

  private add(key: string, bytes: number): void {
    const sum = (this.pendingBytes.get(key) ?? 0) + bytes;
    if (sum === 0) this.pendingBytes.delete(key);
    else this.pendingBytes.set(key, sum);
  }
}
