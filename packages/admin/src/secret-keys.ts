const SECRET_KEYS = /password|secret|credential|accessKey|AuthenticationUser|ExporterHeader|socksProxyConfig/i;

/** Whether the value of a configuration key must not be shown. RocketMQ's brokers return such values with the rest. */
export const isSecretKey = (key: string): boolean => SECRET_KEYS.test(key);
