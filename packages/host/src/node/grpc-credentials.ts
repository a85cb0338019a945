import { isHostName } from '../address';

/** The part of grpc-js's `ChannelCredentials` that prepares each connection. This package does not depend on gRPC. */
interface GrpcCredentials {
  _createSecureConnector(...args: never[]): object;
}

/** With TLS, a connector has the options that it passes to `tls.connect`. */
interface Connector {
  readonly connectionOptions?: { servername?: string };
}

/**
 * Lets a grpc-js client use TLS with an IP address. grpc-js sends the address as the server name, which RFC 6066
 * forbids and Node.js 26 rejects (DEP0123). Without a server name, Node.js verifies the certificate against the `host`
 * option, which is that same address.
 *
 * grpc-js has no option for this: `grpc.ssl_target_name_override` also replaces the name that is verified, and
 * OpenTelemetry's exporter takes no channel options. Its version is pinned, and the specs of both clients check the
 * handshake.
 * @returns credentials that are unchanged for host names and for plain text
 */
export function withoutIpServerName<Credentials extends GrpcCredentials>(credentials: Credentials): Credentials {
  const createConnector = (...args: never[]): Connector => {
    const connector: Connector = credentials._createSecureConnector(...args);
    const options = connector.connectionOptions;
    if (options?.servername !== undefined && !isHostName(options.servername)) delete options.servername;
    return connector;
  };
  return Object.create(credentials, { _createSecureConnector: { value: createConnector } }) as Credentials;
}
