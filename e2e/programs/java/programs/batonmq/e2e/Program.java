package batonmq.e2e;

/** Runs a main function and then exits the JVM, even if client threads are still running. */
final class Program {
    interface Body {
        void run() throws Exception;
    }

    private Program() {
    }

    static void run(Body body) {
        int code = 0;
        try {
            body.run();
        } catch (Throwable failed) {
            failed.printStackTrace();
            code = 1;
        }
        System.exit(code);
    }
}
