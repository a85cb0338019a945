package batonmq.e2e;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import org.springframework.boot.SpringApplication;

/** Starts Shop, and calls it for each line of standard input: "command id number". Responds with a "done" event. */
public class ShopDriver {
    private static final ShopBackend BACKEND = ShopBackend.INSTANCE;

    public static void main(String[] args) {
        Options options = new Options(args);
        Program.run(() -> {
            String settings = "--spring.config.location=file:" + options.text("settings");
            String nameServers = "--rocketmq.name-server=" + options.text("namesrv");
            Shop shop = SpringApplication.run(Shop.class, settings, nameServers).getBean(Shop.class);
            BACKEND.events.emit("ready");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ");
                try {
                    run(shop, words[0], words[1], Integer.parseInt(words[2]));
                    BACKEND.events.emit("done");
                } catch (RuntimeException failure) {
                    BACKEND.events.emit("done", "error", failure);
                }
            }
        });
    }

    private static void run(Shop shop, String command, String id, int number) throws InterruptedException {
        switch (command) {
            case "place" -> shop.place(new Shop.Order(id, number));
            case "ship" -> shop.ship(new Shop.Shipment(id, number));
            case "remind" -> shop.remind(new Shop.Order(id, 0), number);
            case "checkOut" -> shop.checkOut(new Shop.Order(id, number));
            case "beginCheckOut" -> new Thread(() -> shop.checkOut(new Shop.Order(id, number))).start();
            case "payments" -> BACKEND.isPaymentServiceDown = id.equals("down");
            default -> throw new IllegalArgumentException(command);
        }
    }
}
