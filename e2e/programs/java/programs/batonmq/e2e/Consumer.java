package batonmq.e2e;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * An unmodified DefaultMQPushConsumer that consumes a topic concurrently from the first offset until its standard input ends.
 *
 * <p>Events: ready; consumed {n, queue, offset} per message delivered (n is -1 for a body that no producer of ours made); done.
 */
public final class Consumer {
    private Consumer() {
    }

    public static void main(String[] args) {
        Program.run(() -> run(args));
    }

    /**
     * RocketMQ's consumer fails permanently if its first request fails, which can happen right after server startup.
     */
    private static final int ATTEMPTS = 20;

    private static void run(String[] args) throws Exception {
        Options options = new Options(args);
        Events events = new Events();
        DefaultMQPushConsumer consumer = null;
        for (int attempt = 1; consumer == null; attempt++) {
            try {
                consumer = start(options, events);
            } catch (IllegalStateException | MQClientException error) {
                if (attempt == ATTEMPTS) {
                    throw error;
                }
                Thread.sleep(500);
            }
        }
        events.emit("ready");
        Stop.await();
        consumer.shutdown();
        events.emit("done");
    }

    private static DefaultMQPushConsumer start(Options options, Events events) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(Signature.of(options));
        consumer.setConsumerGroup(options.text("group"));
        consumer.setNamesrvAddr(options.text("namesrv"));
        consumer.setPollNameServerInterval(options.number("pollNameServerInterval", 1000));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(options.text("topic"), "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            for (MessageExt message : messages) {
                events.emit("consumed", "n", Body.numberOf(message.getBody()), "queue", message.getQueueId(),
                    "offset", message.getQueueOffset());
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer;
    }
}
