package batonmq.e2e;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/**
 * {@link BenchRounds} with DefaultMQProducer and DefaultMQPushConsumer. Optional arguments: timeoutMs; delayLevel, which must be the level of
 * delayMs. With delayMs alone, it sends timer messages.
 */
public final class RemotingBench {
    private static final int DEFAULT_TIMEOUT_MS = 3000;

    private RemotingBench() {
    }

    public static void main(String[] args) {
        Options options = new Options(args);
        Program.run(() -> new BenchRounds(options).serve((namesrv, topic, listener) -> open(namesrv, topic, listener, options)));
    }

    private static BenchRounds.Client open(String namesrv, String topic, Consumer<ByteBuffer> listener, Options options) throws Exception {
        int timeoutMs = options.number("timeoutMs", DEFAULT_TIMEOUT_MS);
        int delayLevel = options.number("delayLevel", 0);
        int delayMs = options.number("delayMs", 0);
        // Clients with the same instance name would share their name servers.
        String instance = topic + "-" + namesrv.replaceAll("\\W", "-");
        DefaultMQProducer producer = new DefaultMQProducer(topic);
        producer.setNamesrvAddr(namesrv);
        producer.setInstanceName(instance);
        producer.setSendMsgTimeout(timeoutMs);
        producer.setMqClientApiTimeout(timeoutMs);
        producer.start();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(topic);
        if (listener != null) {
            consumer.setNamesrvAddr(namesrv);
            consumer.setInstanceName(instance);
            consumer.setMqClientApiTimeout(timeoutMs);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(topic, "*");
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                messages.forEach(message -> listener.accept(ByteBuffer.wrap(message.getBody())));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.start();
        }
        return new BenchRounds.Client() {
            @Override
            public void send(byte[] body) throws Exception {
                Message message = new Message(topic, body);
                if (delayLevel > 0) {
                    message.setDelayTimeLevel(delayLevel);
                } else if (delayMs > 0) {
                    // The client 4.9, for which all programs are compiled too, has no setter for this.
                    message.getProperties().put("TIMER_DELAY_MS", Integer.toString(delayMs));
                }
                SendStatus status = producer.send(message).getSendStatus();
                if (status != SendStatus.SEND_OK) {
                    throw new IllegalStateException(status.name());
                }
            }

            @Override
            public void close() {
                producer.shutdown();
                consumer.shutdown();
            }
        };
    }
}
