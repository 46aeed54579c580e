package dev.reknit.weaver.check.cases;

import java.text.NumberFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** What journaled methods of other classes call. */
final class Counters {
    private static final AtomicLong IDS = new AtomicLong();
    private static final String PREFIX = String.valueOf('#');
    private static final ThreadLocal<String> USER = ThreadLocal.withInitial(() -> "nobody");
    private static final ThreadLocal<NumberFormat> FORMAT = ThreadLocal.withInitial(NumberFormat::getInstance);
    private static int last;
    static ThreadLocal<NumberFormat> chosenFormat = FORMAT;

    private Counters() {}

    static long id() {
        return IDS.incrementAndGet();
    }

    static int next() {
        return ++last;
    }

    static int any() {
        return ThreadLocalRandom.current().nextInt();
    }

    static String name(int number) {
        return PREFIX + FORMAT.get().format(number);
    }

    static String prefix() {
        return System.getProperty("prefix", "");
    }

    static String user() {
        return USER.get();
    }
}
