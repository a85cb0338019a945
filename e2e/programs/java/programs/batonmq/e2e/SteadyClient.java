package batonmq.e2e;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A typical application with default settings: one ordered and one unordered producer/consumer pair. Threads send
 * sequentially without retrying; in ordered mode each has its own key. {@code settings=name:value,...} configures the
 * producers.
 *
 * <p>Ends when its standard input does, after the consumers have got what was acknowledged. Events: see {@link Tracker}; ready.
 */
public final class SteadyClient {
    private final Options options;
    private final Events events = new Events();
    private final int threads;
    private volatile boolean stopped;

    private SteadyClient(Options options) {
        this.options = options;
        this.threads = options.number("threads", 4);
    }

    public static void main(String[] args) {
        Program.run(() -> new SteadyClient(new Options(args)).run());
    }

    private void run() throws Exception {
        Tracker unordered = new Tracker(events, "unordered", threads);
        Tracker ordered = new Tracker(events, "ordered", threads);
        consume(options.text("topic"), unordered, false);
        consume(options.text("orderedTopic"), ordered, true);
        Thread[] senders = new Thread[2 * threads];
        DefaultMQProducer producer = producer("shop");
        DefaultMQProducer inOrder = producer("shop-ordered");
        for (int i = 0; i < threads; i++) {
            int thread = i;
            senders[i] = new Thread(() -> sendAll(unordered, thread, number ->
                producer.send(new Message(options.text("topic"), Body.of(number, 64)))));
            senders[threads + i] = new Thread(() -> sendAll(ordered, thread, number ->
                inOrder.send(new Message(options.text("orderedTopic"), Body.of(number, 64)),
                    new SelectMessageQueueByHash(), thread)));
        }
        for (Thread sender : senders) {
            sender.start();
        }
        events.emit("ready");
        Stop.await();
        stopped = true;
        for (Thread sender : senders) {
            sender.join();
        }
        unordered.end();
        ordered.end();
    }

    private DefaultMQProducer producer(String group) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(group);
        producer.setNamesrvAddr(options.text("namesrv"));
        for (String setting : options.text("settings", "").split(",")) {
            if (!setting.isEmpty()) {
                apply(producer, setting.split(":", 2)[0], setting.split(":", 2)[1]);
            }
        }
        producer.start();
        return producer;
    }

    /** Uses reflection, because not every version has every setting. */
    private static void apply(DefaultMQProducer producer, String name, String value) throws Exception {
        String setter = "set" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
        if (value.equals("true") || value.equals("false")) {
            producer.getClass().getMethod(setter, boolean.class).invoke(producer, Boolean.valueOf(value));
        } else {
            producer.getClass().getMethod(setter, int.class).invoke(producer, Integer.valueOf(value));
        }
    }

    private void consume(String topic, Tracker tracker, boolean inOrder) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("billing-" + topic);
        consumer.setNamesrvAddr(options.text("namesrv"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        if (inOrder) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                consumed(tracker, messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                consumed(tracker, messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
    }

    private static void consumed(Tracker tracker, List<MessageExt> messages) {
        for (MessageExt message : messages) {
            tracker.consumed((int) Body.numberOf(message.getBody()));
        }
    }

    private interface Send {
        SendResult of(int number) throws Exception;
    }

    private void sendAll(Tracker tracker, int thread, Send send) {
        long intervalNanos = options.number("intervalMs", 0) * 1_000_000L;
        for (int number = thread; !stopped; number += threads) {
            LockSupport.parkNanos(intervalNanos);
            try {
                SendResult result = send.of(number);
                if (result.getSendStatus() == SendStatus.SEND_OK) {
                    tracker.acknowledged(number);
                } else {
                    tracker.failed(result.getSendStatus().name());
                }
            } catch (Exception rejected) {
                tracker.failed(String.valueOf(rejected).split("\n", 2)[0]);
            }
        }
    }
}
