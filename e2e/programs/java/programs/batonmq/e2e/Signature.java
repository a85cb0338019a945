package batonmq.e2e;

import org.apache.rocketmq.remoting.RPCHook;

/** Signs what a client sends, with the unmodified AclClientRPCHook, when there are {@code accessKey} and {@code secretKey}. */
final class Signature {
    private static final String PACKAGE = "org.apache.rocketmq.acl.common.";

    private Signature() {
    }

    /** Uses reflection: before 5.0 these classes are in a separate artifact that most programs do not need. */
    static RPCHook of(Options options) {
        String accessKey = options.text("accessKey", "");
        if (accessKey.isEmpty()) {
            return null;
        }
        try {
            Class<?> credentials = Class.forName(PACKAGE + "SessionCredentials");
            Object pair = credentials.getConstructor(String.class, String.class)
                .newInstance(accessKey, options.text("secretKey"));
            return (RPCHook) Class.forName(PACKAGE + "AclClientRPCHook").getConstructor(credentials).newInstance(pair);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this client cannot sign", e);
        }
    }
}
