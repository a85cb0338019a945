package batonmq.e2e;

import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One round of tools/bench/clients.mjs. It measures the time and this process's CPU time from the first message to the last.
 *
 * <p>Each line of standard input is a round, written as {@code name=value} pairs: mode, namesrv, topic, group, messages, bodyBytes, inFlight.
 * Events: result {seconds, cpuSeconds}, or result {error}.
 */
final class ClientRound {
    interface Client {
        /** @return stops the client */
        Runnable start(Options command, ClientRound round) throws Exception;
    }

    private static final OperatingSystemMXBean SYSTEM = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    final int messages;
    final int bodyBytes;
    private final AtomicInteger count = new AtomicInteger();
    private final CompletableFuture<Object[]> result = new CompletableFuture<>();
    private volatile long startNanos;
    private volatile long startCpuNanos;

    private ClientRound(Options command) {
        messages = command.number("messages");
        bodyBytes = command.number("bodyBytes");
    }

    /** Runs rounds until standard input ends, so that the JVM stays warm. */
    static void serve(Client client) throws Exception {
        Events events = new Events();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Options command = new Options(line.split(" "));
            ClientRound round = new ClientRound(command);
            Runnable stop = client.start(command, round);
            Object[] fields = round.result.get();
            stop.run();
            events.emit("result", fields);
        }
    }

    void countOne() {
        int counted = count.incrementAndGet();
        if (counted == 1) {
            startNanos = System.nanoTime();
            startCpuNanos = SYSTEM.getProcessCpuTime();
        } else if (counted == messages) {
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            double cpuSeconds = (SYSTEM.getProcessCpuTime() - startCpuNanos) / 1e9;
            result.complete(new Object[] {"seconds", seconds, "cpuSeconds", cpuSeconds});
        }
    }

    void fail(Object reason) {
        result.complete(new Object[] {"error", reason});
    }
}
