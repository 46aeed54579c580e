package dev.reknit.runtime.durable.registry;

import dev.reknit.runtime.durable.Tab;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A process that creates, changes or reads many keyed objects, and prints each result. */
final class TabUser {
    static final int THREADS = 16;

    private TabUser() {}

    /** Takes {@code create}, {@code change} or {@code read}, the number of objects, and a seed. */
    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        int objects = Integer.parseInt(arguments[1]);
        if (arguments[0].equals("read")) {
            IntStream.range(0, objects).forEach(key -> print(key, Tab.of(key).count()));
            return;
        }
        if (arguments[0].equals("create")) {
            IntStream.range(0, objects).forEach(key -> Tab.of(key).open());
            print(0, Tab.of(0).add()); // Makes the calls before it durable, too.
            return;
        }
        SplittableRandom random = new SplittableRandom(Long.parseLong(arguments[2]));
        for (int thread = 0; thread < THREADS; thread++) {
            IntStream keys = random.split().ints(0, objects);
            new Thread(() -> keys.forEach(key -> print(key, Tab.of(key).add()))).start();
        }
    }

    private static void print(int key, long count) {
        System.out.println("tab " + key + " " + count + " .");
    }
}
