package batonmq.e2e;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The client's consumer types. Each method starts a consumer that reports every delivery. */
interface Receiving {
    void start(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception;

    static void push(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPushConsumer consumer = pushConsumer(namesrv, topic);
        consumer.subscribe(topic, "*");
        concurrently(consumer, taken);
    }

    static void orderly(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPushConsumer consumer = pushConsumer(namesrv, topic);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            messages.forEach(taken);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
    }

    /** Filters for even numbers. */
    static void bySql(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPushConsumer consumer = pushConsumer(namesrv, topic);
        consumer.subscribe(topic, MessageSelector.bySql("parity = 'even' AND n >= 0"));
        concurrently(consumer, taken);
    }

    static void broadcasting(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPushConsumer consumer = pushConsumer(namesrv, topic);
        set(consumer, "setMessageModel", "BROADCASTING");
        consumer.subscribe(topic, "*");
        concurrently(consumer, taken);
    }

    /** Enables message tracing. */
    static void traced(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPushConsumer consumer = prepared(new DefaultMQPushConsumer(topic, true, null), namesrv);
        consumer.subscribe(topic, "*");
        concurrently(consumer, taken);
    }

    /** Uses server-side queue assignment; the group must be in POP mode on the broker. */
    static void pop(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPushConsumer consumer = pushConsumer(namesrv, topic);
        set(consumer, "setClientRebalance", false);
        set(consumer, "setPopInvisibleTime", 10_000L);
        consumer.subscribe(topic, "*");
        concurrently(consumer, message -> {
            if (message.getProperty("POP_CK") == null) {
                throw new IllegalStateException("not popped");
            }
            taken.accept(message);
        });
    }

    static void litePull(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(topic);
        consumer.setNamesrvAddr(namesrv);
        consumer.setPollNameServerInterval(1000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.start();
        inBackground(topic, () -> consumer.poll(1000).forEach(taken));
    }

    /** The legacy pull consumer, which manages queues and offsets itself. */
    static void pull(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(topic);
        consumer.setNamesrvAddr(namesrv);
        consumer.setPollNameServerInterval(1000);
        consumer.start();
        Map<MessageQueue, Long> next = new HashMap<>();
        inBackground(topic, () -> {
            for (MessageQueue queue : consumer.fetchSubscribeMessageQueues(topic)) {
                PullResult result = consumer.pull(queue, "*", next.getOrDefault(queue, 0L), 32);
                if (result.getPullStatus() == PullStatus.FOUND) {
                    result.getMsgFoundList().forEach(taken);
                }
                next.put(queue, result.getNextBeginOffset());
            }
            Thread.sleep(50);
        });
    }

    static void replying(String namesrv, String topic, Consumer<MessageExt> taken) throws Exception {
        DefaultMQProducer replier = new DefaultMQProducer(topic + "-replies");
        replier.setNamesrvAddr(namesrv);
        replier.setPollNameServerInterval(1000);
        replier.start();
        push(namesrv, topic, message -> {
            try {
                Message reply = MessageUtil.createReplyMessage(message, message.getBody());
                replier.send(reply, 3000);
                taken.accept(message);
            } catch (Exception failed) {
                throw new IllegalStateException(failed); // triggers redelivery
            }
        });
    }

    private static DefaultMQPushConsumer pushConsumer(String namesrv, String topic) {
        return prepared(new DefaultMQPushConsumer(topic), namesrv);
    }

    private static DefaultMQPushConsumer prepared(DefaultMQPushConsumer consumer, String namesrv) {
        consumer.setNamesrvAddr(namesrv);
        consumer.setPollNameServerInterval(1000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(2);
        consumer.setConsumeThreadMax(2);
        return consumer;
    }

    private static void concurrently(DefaultMQPushConsumer consumer, Consumer<MessageExt> taken) throws Exception {
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(taken);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    interface Round {
        void run() throws Exception;
    }

    private static void inBackground(String name, Round round) {
        Thread thread = new Thread(() -> {
            while (true) {
                try {
                    round.run();
                } catch (Exception failed) {
                    failed.printStackTrace(); // tried again: a failover does this
                    LockSupport.parkNanos(100_000_000);
                }
            }
        }, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Setters that are not in the client 4.9, or take an enum that has another package there. */
    static void set(DefaultMQPushConsumer consumer, String name, Object value) throws Exception {
        for (Method method : DefaultMQPushConsumer.class.getMethods()) {
            if (method.getName().equals(name)) {
                Class<?> type = method.getParameterTypes()[0];
                method.invoke(consumer, type.isEnum() ? type.getMethod("valueOf", String.class).invoke(null, value) : value);
                return;
            }
        }
        throw new NoSuchMethodException(name);
    }
}
