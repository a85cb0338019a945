package batonmq.e2e;

import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A producer and four consumers with the settings of docs/applications/connect-a-client.md.
 *
 * <p>Arguments: namesrv, topic. Events: consumed {group, sentMs}; failed {error}.
 */
public final class TunedClient {
    private TunedClient() {
    }

    public static void main(String[] args) {
        Program.run(() -> run(new Options(args)));
    }

    static void tune(DefaultMQPushConsumer consumer) {
        consumer.setPollNameServerInterval(1000);
        consumer.setMqClientApiTimeout(1000);
        consumer.setHeartbeatBrokerInterval(1000);
        consumer.setPullTimeDelayMillsWhenException(500);
    }

    static void tune(DefaultMQProducer producer) {
        producer.setPollNameServerInterval(1000);
        producer.setMqClientApiTimeout(1000);
        producer.setHeartbeatBrokerInterval(1000);
        producer.setSendMsgTimeout(1000);
    }

    private static void run(Options options) throws Exception {
        Events events = new Events();
        for (int index = 0; index < 4; index++) {
            consume(options, events, "group" + index, index % 2 == 0);
        }
        DefaultMQProducer producer = new DefaultMQProducer("tuned");
        producer.setNamesrvAddr(options.text("namesrv"));
        tune(producer);
        producer.start();
        new Thread(() -> {
            while (true) {
                try {
                    Thread.sleep(100);
                    producer.send(new Message(options.text("topic"), new byte[] {1}));
                } catch (Exception failed) {
                    events.emit("failed", "error", failed);
                }
            }
        }).start();
        Stop.await();
    }

    private static void consume(Options options, Events events, String group, boolean isOrdered) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(options.text("namesrv"));
        tune(consumer);
        consumer.subscribe(options.text("topic"), "*");
        if (isOrdered) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                report(events, group, messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                report(events, group, messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
    }

    private static void report(Events events, String group, List<MessageExt> messages) {
        events.emit("consumed", "group", group, "sentMs", messages.get(0).getBornTimestamp());
    }
}
