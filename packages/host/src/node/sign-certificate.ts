// These are the ASN.1 packages underneath @peculiar/x509, whose own generator is asynchronous and needs a global
// Reflect polyfill in every program that embeds the host.
import type { KeyObject } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { cryptoModule } from './lazy-modules';
import { wallMs } from './real-timers';

const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const COMMON_NAME = '2.5.4.3';
const DAY_MS = 24 * 3600_000;

/**
 * Returns a self-signed PEM certificate for `localhost` from an ECDSA key pair, valid from yesterday until `days` from
 * now.
 */
export function signCertificate(
  privateKey: KeyObject,
  publicKey: KeyObject,
  days: number,
  addresses: readonly string[],
): string {
  const { X509Certificate, randomBytes, sign } = cryptoModule();
  const value = new x509.AttributeValue({ utf8String: 'localhost' });
  const name = new x509.Name([
    new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]),
  ]);
  const algorithm = new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
  const now = wallMs();

  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    // The leading 1 keeps the integer positive and minimally encoded.
    serialNumber: Uint8Array.of(1, ...randomBytes(15)).buffer,
    signature: algorithm,
    issuer: name,
    subject: name,
    validity: new x509.Validity({ notBefore: new Date(now - DAY_MS), notAfter: new Date(now + days * DAY_MS) }),
    subjectPublicKeyInfo: AsnConvert.parse(
      publicKey.export({ type: 'spki', format: 'der' }),
      x509.SubjectPublicKeyInfo,
    ),
    ...(addresses.length > 0 && { extensions: alternativeNames(addresses) }),
  });

  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), privateKey);
  const certificate = new x509.Certificate({
    tbsCertificate,
    signatureAlgorithm: algorithm,
    signatureValue: Uint8Array.from(signature).buffer,
  });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}

function alternativeNames(addresses: readonly string[]): x509.Extensions {
  const names = new x509.SubjectAlternativeName(addresses.map((iPAddress) => new x509.GeneralName({ iPAddress })));
  const extnValue = new OctetString(AsnConvert.serialize(names));
  return new x509.Extensions([new x509.Extension({ extnID: x509.id_ce_subjectAltName, extnValue })]);
}
