package batonmq.e2e;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.ConsumeMode;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Component;

/** A Spring Boot application with RocketMQTemplate and annotated listeners, in default settings. Each kind has a topic of its name. */
@Configuration
@EnableAutoConfiguration
public class SpringStarter {
    private static final Events EVENTS = new Events();

    public static void main(String[] args) {
        Options options = new Options(args);
        int keys = options.number("keys");
        Program.run(() -> {
            RocketMQTemplate template = new SpringApplicationBuilder(SpringStarter.class)
                .properties("rocketmq.name-server=" + options.text("namesrv"), "rocketmq.producer.group=starter")
                .run()
                .getBean(RocketMQTemplate.class);
            new NumberedSends(EVENTS).run(Map.of(
                "sync", n -> check(template.syncSend("sync", n)),
                "async", n -> check(sendAsync(template, n).get()),
                "ordered", n -> check(template.syncSendOrderly("ordered", n, String.valueOf(n % keys))),
                "delayed", n -> check(template.syncSendDelayTimeSeconds("delayed", n, 2)),
                "transactional", n -> check(template.sendMessageInTransaction("transactional", MessageBuilder.withPayload(n).build(), n))));
        });
    }

    private static CompletableFuture<SendResult> sendAsync(RocketMQTemplate template, int n) {
        CompletableFuture<SendResult> result = new CompletableFuture<>();
        template.asyncSend("async", n, new SendCallback() {
            @Override
            public void onSuccess(SendResult sent) {
                result.complete(sent);
            }

            @Override
            public void onException(Throwable failed) {
                result.completeExceptionally(failed);
            }
        });
        return result;
    }

    private static void check(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException(result.getSendStatus().name());
        }
    }

    abstract static class Reporter implements RocketMQListener<MessageExt> {
        @Override
        public void onMessage(MessageExt message) {
            int n = Integer.parseInt(new String(message.getBody(), StandardCharsets.UTF_8));
            EVENTS.emit("consumed", "kind", message.getTopic(), "n", n, "queue", message.getQueueId());
        }
    }

    @Component
    @RocketMQMessageListener(topic = "sync", consumerGroup = "sync")
    static class Sync extends Reporter {
    }

    @Component
    @RocketMQMessageListener(topic = "async", consumerGroup = "async")
    static class Async extends Reporter {
    }

    @Component
    @RocketMQMessageListener(topic = "ordered", consumerGroup = "ordered", consumeMode = ConsumeMode.ORDERLY)
    static class Ordered extends Reporter {
    }

    @Component
    @RocketMQMessageListener(topic = "delayed", consumerGroup = "delayed")
    static class Delayed extends Reporter {
    }

    @Component
    @RocketMQMessageListener(topic = "transactional", consumerGroup = "transactional")
    static class Transactional extends Reporter {
    }

    /** Commits even numbers at once, and odd ones when the broker checks back. */
    @RocketMQTransactionListener
    static class LocalTransactions implements RocketMQLocalTransactionListener {
        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object n) {
            return (int) n % 2 == 0 ? RocketMQLocalTransactionState.COMMIT : RocketMQLocalTransactionState.UNKNOWN;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            return RocketMQLocalTransactionState.COMMIT;
        }
    }
}
