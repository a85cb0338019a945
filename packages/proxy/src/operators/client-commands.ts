import { declareLimit, type Cancel, type Host } from '@batonmq/host';
import { Pool } from '@batonmq/remoting/internals';
import type { Session } from '../clients/sessions';
import { StatusError } from '../errors';
import type { TelemetryCommand } from '../proto/messaging.gen';

/** @source grpcProxyRelayRequestTimeoutInSeconds */
const TIMEOUT_MS = 5000;
const MAX_OPEN = 1000;

interface Open {
  readonly clientKey: string;
  readonly resolve: (response: TelemetryCommand) => void;
  readonly cancel: Cancel;
}

/** Sends admin commands to a client over its telemetry stream and matches the responses by nonce. */
export class ClientCommands {
  private readonly open = new Map<string, Open>();
  /** By the user of the client, who decides how long they stay open. */
  private readonly count: Pool;
  private lastNonce = 0;

  constructor(private readonly host: Pick<Host, 'timers' | 'limits'>) {
    this.count = new Pool(host.limits, declareLimit('clientCommands'), MAX_OPEN);
  }

  /** @throws StatusError NOT_FOUND, REQUEST_TIMEOUT; RequestRejected SYSTEM_BUSY */
  async invoke(session: Session, request: (nonce: string) => object): Promise<TelemetryCommand> {
    const user = session.credentials?.accessKey;
    this.count.requireRoom(user);
    this.count.add(user, 1);
    return this.send(session, request).finally(() => this.count.add(user, -1));
  }

  private send(
    { key: clientKey, clientId, channel }: Session,
    request: (nonce: string) => object,
  ): Promise<TelemetryCommand> {
    return new Promise((resolve, reject) => {
      this.lastNonce += 1;
      const nonce = String(this.lastNonce);
      const cancel = this.host.timers.after(TIMEOUT_MS, () => {
        this.open.delete(nonce);
        reject(
          new StatusError('REQUEST_TIMEOUT', `the client ${clientId} did not respond; it may not support this command`),
        );
      });
      this.open.set(nonce, { clientKey, resolve, cancel });
      if (channel?.send(request(nonce)) === true) return;
      cancel();
      this.open.delete(nonce);
      throw new StatusError('NOT_FOUND', `the client ${clientId} has no open stream at the moment`);
    });
  }

  /** Completes the pending command that this response matches, if any. */
  take(command: TelemetryCommand, clientKey: string): void {
    const nonce = command.threadStackTrace?.nonce ?? command.verifyMessageResult?.nonce ?? '';
    const request = this.open.get(nonce);
    if (request?.clientKey !== clientKey) return;
    this.open.delete(nonce);
    request.cancel();
    request.resolve(command);
  }
}
