package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A process that uses a durable object on several threads, prints each call before and after it, and runs until it is
 * killed.
 */
final class KilledUser {
    static final int THREADS = 4;
    static final int KEYS = 3;

    private KilledUser() {}

    /** With any argument, only prints the recovered state and shuts down cleanly. */
    public static void main(String[] arguments) {
        Stock stock = new Stock("main");
        stock.goods().forEach((key, value) -> System.out.println("found " + key + " " + value));
        System.out.println("ready");
        if (arguments.length > 0) {
            return;
        }
        for (int thread = 0; thread < THREADS; thread++) {
            int number = thread;
            new Thread(() -> use(stock, number)).start();
        }
    }

    private static void use(Stock stock, int thread) {
        for (int i = 0; ; i++) {
            String key = "k" + ThreadLocalRandom.current().nextInt(KEYS);
            System.out.println("begun " + thread + " " + key + " .");
            long result = stock.add(key, 1);
            System.out.println("ended " + thread + " " + key + " " + result + " .");
            if (thread == 0 && i % 20 == 19) {
                var unused = Checkpoints.request(stock);
            }
            if (thread == 1 && i % 7 == 0) {
                failAtEnd(stock, key);
            }
        }
    }

    /** Attempts a large change, which fails and has no effect. */
    private static void failAtEnd(Stock stock, String key) {
        try {
            stock.add(key, Integer.MIN_VALUE);
        } catch (IllegalArgumentException expected) {
            return;
        }
        throw new AssertionError("a call that throws returned");
    }
}
