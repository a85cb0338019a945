package batonmq.e2e;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Runs commands from standard input with the official 5.x client.
 *
 * <p>Commands: open CONSUMER GROUP PARENT; subscribe CONSUMER NAME; unsubscribe CONSUMER NAME; evicted CONSUMER NAME; send PARENT NAME BODY.
 * Events: done {result or error}, after each command; received {consumer, liteTopic, body}.
 */
public final class GrpcLite {
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Events events = new Events();
    private final Map<String, LitePushConsumer> consumers = new HashMap<>();
    private ClientConfiguration configuration;
    private Producer producer;

    private GrpcLite() {
    }

    public static void main(String[] args) {
        Program.run(() -> new GrpcLite().run(new Options(args)));
    }

    private void run(Options options) throws Exception {
        configuration = ClientConfiguration.newBuilder()
            .setEndpoints(options.text("endpoint"))
            .setRequestTimeout(Duration.ofSeconds(30))
            .build();
        producer = provider.newProducerBuilder().setClientConfiguration(configuration).build();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                events.emit("done", "result", execute(line.split(" ")));
            } catch (ClientException | RuntimeException error) {
                events.emit("done", "error", error.toString());
            }
        }
    }

    private String execute(String[] words) throws ClientException {
        switch (words[0]) {
            case "open" -> consumers.put(words[1], open(words[1], words[2], words[3]));
            case "subscribe" -> consumers.get(words[1]).subscribeLite(words[2]);
            case "unsubscribe" -> consumers.get(words[1]).unsubscribeLite(words[2]);
            case "send" -> producer.send(provider.newMessageBuilder()
                .setTopic(words[1])
                .setLiteTopic(words[2])
                .setBody(words[3].getBytes(StandardCharsets.UTF_8))
                .build());
            case "evicted" -> {
                return String.valueOf(!consumers.get(words[1]).getLiteTopicSet().contains(words[2]));
            }
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
        return "";
    }

    private LitePushConsumer open(String name, String group, String parent) throws ClientException {
        return provider.newLitePushConsumerBuilder()
            .setClientConfiguration(configuration)
            .setConsumerGroup(group)
            .bindTopic(parent)
            .setMessageListener(message -> {
                String body = StandardCharsets.UTF_8.decode(message.getBody()).toString();
                events.emit("received", "consumer", name, "liteTopic", message.getLiteTopic().orElse(""), "body", body);
                return ConsumeResult.SUCCESS;
            })
            .build();
    }
}
