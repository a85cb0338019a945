import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { GetObjectCommand, PutObjectCommand, S3Client, paginateListObjectsV2 } from '@aws-sdk/client-s3';
import { eventually } from './deadline';
import { freePorts } from './free-ports';
import { E2E_ROOT } from './paths';
import { TestProcess } from './test-process';

const HOST = '127.0.0.1';
const BUCKET = 'batonmq';
const CREDENTIALS = { accessKeyId: 'broker', secretAccessKey: 'replace-this-secret' };
/** The users of the Compose file. As there, the first upload creates the bucket. */
const USERS = join(E2E_ROOT, '../deploy/compose/conf/seaweedfs-s3.json');
const SERVICES = ['s3', 'master', 'volume', 'filer'];

/** A SeaweedFS server on loopback, with one bucket and one user. It keeps its data across restarts. */
export class Seaweed {
  readonly bucket = BUCKET;
  readonly client: S3Client;
  /** The broker keys that enable tiered storage on this server. */
  readonly brokerKeys: Readonly<Record<string, string>>;
  private child: TestProcess | undefined;

  /** @param port the first of two for each service: HTTP and gRPC */
  private constructor(
    private readonly directory: string,
    private readonly port: number,
  ) {
    const endpoint = `http://${HOST}:${port}`;
    const checksums = {
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    } as const;
    this.client = new S3Client({
      endpoint,
      region: 'us-east-1',
      forcePathStyle: true,
      credentials: CREDENTIALS,
      ...checksums,
    });
    this.brokerKeys = {
      tieredStorageLevel: 'NOT_IN_DISK',
      objectStoreEndpoint: endpoint,
      objectStoreBucket: BUCKET,
      objectStoreAccessKey: CREDENTIALS.accessKeyId,
      objectStoreSecretKey: CREDENTIALS.secretAccessKey,
    };
  }

  static async create(directory: string): Promise<Seaweed> {
    mkdirSync(directory, { recursive: true });
    return new Seaweed(directory, await freePorts(2 * SERVICES.length));
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** Resolves when objects can be written and read. */
  async start(): Promise<void> {
    const { directory, port } = this;
    const args = [
      'server',
      '-s3',
      `-dir=${directory}`,
      `-ip=${HOST}`,
      `-ip.bind=${HOST}`,
      `-s3.config=${USERS}`,
      '-s3.port.iceberg=0',
      '-master.telemetry=false',
      '-master.volumeSizeLimitMB=1024',
      '-volume.max=20',
      ...SERVICES.flatMap((name, at) => [`-${name}.port=${port + 2 * at}`, `-${name}.port.grpc=${port + 2 * at + 1}`]),
    ];
    this.child = new TestProcess(['weed', ...args], { cwd: directory, logFile: join(directory, 'log') });
    const isReady = async (): Promise<boolean> => {
      await this.put('ready', Buffer.from('yes'));
      return String(await this.get('ready')) === 'yes';
    };
    await eventually(30_000, 'SeaweedFS is up', isReady, 500);
  }

  async kill(): Promise<void> {
    await this.child?.kill();
    this.client.destroy();
  }

  /** The keys of all objects, sorted. */
  async keys(): Promise<string[]> {
    const keys: string[] = [];
    for await (const { Contents = [] } of paginateListObjectsV2({ client: this.client }, { Bucket: BUCKET })) {
      keys.push(...Contents.map(({ Key = '' }) => Key));
    }
    return keys.sort();
  }

  async get(key: string): Promise<Buffer> {
    const { Body } = await this.client.send(new GetObjectCommand({ Bucket: BUCKET, Key: key }));
    return Buffer.from((await Body?.transformToByteArray()) ?? []);
  }

  async put(key: string, bytes: Buffer): Promise<void> {
    await this.client.send(new PutObjectCommand({ Bucket: BUCKET, Key: key, Body: bytes }));
  }
}
