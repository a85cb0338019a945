package batonmq.e2e;

import java.util.Map;
import java.util.function.Consumer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/** A Spring Cloud Stream application with a partitioned output and an orderly input on the topic {@code partitioned}. */
@Configuration
@EnableAutoConfiguration
public class StreamBinder {
    private static final Events EVENTS = new Events();
    private static final String TOPIC = "partitioned";

    public static void main(String[] args) {
        Options options = new Options(args);
        int keys = options.number("keys");
        Program.run(() -> {
            StreamBridge bridge = new SpringApplicationBuilder(StreamBinder.class)
                .properties(
                    "spring.cloud.function.definition=report",
                    "spring.cloud.stream.output-bindings=numbers",
                    "spring.cloud.stream.bindings.numbers-out-0.destination=" + TOPIC,
                    "spring.cloud.stream.bindings.numbers-out-0.producer.partition-key-expression=headers['key']",
                    "spring.cloud.stream.bindings.numbers-out-0.producer.partition-count=" + options.number("queues"),
                    "spring.cloud.stream.bindings.report-in-0.destination=" + TOPIC,
                    "spring.cloud.stream.bindings.report-in-0.group=binder",
                    "spring.cloud.stream.rocketmq.binder.name-server=" + options.text("namesrv"),
                    "spring.cloud.stream.rocketmq.bindings.numbers-out-0.producer.group=binder-producer",
                    "spring.cloud.stream.rocketmq.bindings.report-in-0.consumer.push.orderly=true")
                .run()
                .getBean(StreamBridge.class);
            new NumberedSends(EVENTS).run(Map.of(TOPIC, n -> {
                if (!bridge.send("numbers-out-0", MessageBuilder.withPayload(n).setHeader("key", n % keys).build())) {
                    throw new IllegalStateException("the binding did not accept the message");
                }
            }));
        });
    }

    @Bean
    Consumer<Message<Integer>> report() {
        return message -> EVENTS.emit("consumed", "kind", TOPIC, "n", message.getPayload(), "queue", message.getHeaders().get("ROCKET_MQ_QUEUE_ID"));
    }
}
