package batonmq.e2e;

import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * An unmodified DefaultMQPushConsumer that has its queues assigned by the broker, and pops if the broker assigns POP mode. Every
 * {@code laterEvery}-th number is sent back on its first delivery. Runs until its standard input ends.
 *
 * <p>Events: ready; consumed {n, times, handle}; later {n}; done. The handle is there when a message was popped.
 */
public final class PopConsumer {
    private PopConsumer() {
    }

    public static void main(String[] args) {
        Program.run(() -> run(args));
    }

    private static void run(String[] args) throws Exception {
        Options options = new Options(args);
        Events events = new Events();
        int laterEvery = options.number("laterEvery", Integer.MAX_VALUE);
        Set<Long> seen = Collections.newSetFromMap(new ConcurrentHashMap<>());
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(options.text("group"));
        consumer.setNamesrvAddr(options.text("namesrv"));
        consumer.setPollNameServerInterval(1000);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        set(consumer, "setClientRebalance", boolean.class, false);
        set(consumer, "setPopInvisibleTime", long.class, 10_000L);
        set(consumer, "setMqClientApiTimeout", int.class, 60_000); // the first response can be slow on a busy machine
        consumer.subscribe(options.text("topic"), "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            for (MessageExt message : messages) {
                long number = Body.numberOf(message.getBody());
                if (number % laterEvery == laterEvery - 1 && seen.add(number)) {
                    events.emit("later", "n", number);
                    return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                }
                events.emit("consumed", "n", number, "times", message.getReconsumeTimes(),
                    "handle", String.valueOf(message.getProperty("POP_CK")));
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        events.emit("ready");
        Stop.await();
        consumer.shutdown();
        events.emit("done");
    }

    /** These are not in the client 4.9, for which all programs are compiled, too. */
    private static void set(DefaultMQPushConsumer consumer, String name, Class<?> type, Object value) throws Exception {
        DefaultMQPushConsumer.class.getMethod(name, type).invoke(consumer, value);
    }
}
