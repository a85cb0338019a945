package batonmq.e2e;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * RocketMQ's own mqadmin, command after command in one JVM: starting one takes longer than most commands.
 *
 * <p>Each line of standard input is a command line, its words separated by tabs; an empty one lists the subcommands. Events: ready; printed {text} for each line.
 */
public final class AdminShell extends MQAdminStartup {
    private AdminShell() {
    }

    public static void main(String[] args) {
        Program.run(AdminShell::run);
    }

    private static void run() throws Exception {
        Events events = new Events();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        events.emit("ready");
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            events.emit("printed", "text", printedBy(line.isEmpty() ? new String[0] : line.split("\t")));
        }
    }

    private static String printedBy(String[] words) throws Exception {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SUB_COMMANDS.clear(); // main0 makes new ones; the old ones keep clients that are shut down
        try (PrintStream printed = new PrintStream(bytes, true, "UTF-8")) {
            System.setOut(printed);
            System.setErr(printed);
            MQAdminStartup.main0(words, null);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        return bytes.toString("UTF-8");
    }
}
