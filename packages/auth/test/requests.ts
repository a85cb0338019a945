import { silentLog } from '@batonmq/host';
import { nodeChecksums, silentLimits } from '@batonmq/host/internals';
import { writeJson, type RemotingCommand } from '@batonmq/remoting';
import { RequestSigner } from '@batonmq/remoting/internals';

export const host = {
  checksums: nodeChecksums,
  clock: { monotonicMs: () => 0, wallMs: () => 0 },
  log: silentLog,
  limits: silentLimits(0),
};

/** Builds a decoded request, signed if credentials are given. */
export function request(
  code: number,
  fields: Record<string, string> = {},
  body?: unknown,
  credentials?: readonly [accessKey: string, secretKey: string],
): RemotingCommand {
  const bytes = body === undefined || Buffer.isBuffer(body) ? body : writeJson(body);
  const plain = { code, header: fields, ...(bytes === undefined ? {} : { body: bytes }) };
  const [accessKey = '', secretKey = ''] = credentials ?? [];
  const signed = credentials ? new RequestSigner(nodeChecksums).sign({ accessKey, secretKey }, plain) : plain;
  return {
    code,
    opaque: 1,
    flag: 0,
    version: 479,
    language: 'JAVA',
    remark: undefined,
    serializeType: 'JSON',
    extFields: signed.header,
    body: bytes,
  };
}
