package batonmq.e2e;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/** Each {@link ClientRound} sends with a new producer, from {@code inFlight} threads that each wait for their send. */
public final class BenchProducer {
    private BenchProducer() {
    }

    public static void main(String[] args) {
        Program.run(() -> ClientRound.serve(BenchProducer::start));
    }

    private static Runnable start(Options command, ClientRound round) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(command.text("group"));
        producer.setNamesrvAddr(command.text("namesrv"));
        producer.start();

        AtomicInteger started = new AtomicInteger();
        for (int lane = 0; lane < command.number("inFlight"); lane++) {
            new Thread(() -> sendInTurn(producer, command.text("topic"), started, round)).start();
        }
        return producer::shutdown;
    }

    private static void sendInTurn(DefaultMQProducer producer, String topic, AtomicInteger started, ClientRound round) {
        byte[] body = Body.of(0, round.bodyBytes);
        try {
            for (int number = started.incrementAndGet(); number <= round.messages; number = started.incrementAndGet()) {
                Message message = new Message(topic, "paid", "order-" + number, body);
                message.putUserProperty("region", "north");
                SendStatus status = producer.send(message).getSendStatus();
                if (status != SendStatus.SEND_OK) {
                    throw new IllegalStateException(status.name());
                }
                round.countOne();
            }
        } catch (Exception error) {
            round.fail(error);
        }
    }
}
