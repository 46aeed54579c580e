package com.acme.released;

import java.io.IOException;
import java.math.MathContext;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.TimeZone;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicMarkableReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.AtomicStampedReference;
import java.util.concurrent.atomic.DoubleAdder;

/** One value of each JDK type that release 5b2a88de began to save. */
final class JdkValues {
    private JdkValues() {}

    static List<Object> create() throws IOException {
        InetAddress address = InetAddress.getByAddress("depot", new byte[] {127, 0, 0, 1});
        TimeZone zone = TimeZone.getTimeZone("Asia/Tokyo");
        DoubleAdder adder = new DoubleAdder();
        adder.add(2.5);
        Properties defaults = new Properties();
        defaults.setProperty("size", "large");
        Properties properties = new Properties(defaults);
        properties.setProperty("colour", "red");
        List<Object> values = new ArrayList<>(List.of(
                Cart.class,
                MathContext.DECIMAL32,
                URI.create("file:/catalog?page=2").toURL(),
                address,
                Inet6Address.getByAddress("six", new byte[16], 3),
                new InetSocketAddress(address, 80),
                InetSocketAddress.createUnresolved("depot", 81),
                FileTime.fromMillis(1_234),
                zone,
                properties,
                adder,
                new AtomicIntegerArray(new int[] {1, 2}),
                new AtomicLongArray(new long[] {3, 4}),
                new AtomicReferenceArray<>(new String[] {"a", "b"}),
                new AtomicMarkableReference<>("marked", true),
                new AtomicStampedReference<>("stamped", 7),
                new DelayQueue<>(),
                new SynchronousQueue<>()));
        for (String system : List.of("gregory", "buddhist", "japanese")) {
            values.add(new Calendar.Builder()
                    .setCalendarType(system)
                    .setTimeZone(zone)
                    .setWeekDefinition(Calendar.TUESDAY, 3)
                    .setInstant(86_400_000)
                    .build());
        }
        for (BlockingQueue<String> each : List.<BlockingQueue<String>>of(
                new ArrayBlockingQueue<>(3, true),
                new LinkedBlockingQueue<>(4),
                new LinkedBlockingDeque<>(5),
                new LinkedTransferQueue<>(),
                new PriorityBlockingQueue<>(2, Comparator.<String>reverseOrder()))) {
            each.addAll(List.of("a", "b"));
            values.add(each);
        }
        return values;
    }

    static String describe(Object value) {
        return value.getClass().getSimpleName() + " " + contents(value);
    }

    private static Object contents(Object value) {
        if (value instanceof Calendar calendar) {
            return List.of(
                    calendar.toInstant(),
                    calendar.getTimeZone().getID(),
                    calendar.getFirstDayOfWeek(),
                    calendar.getMinimalDaysInFirstWeek());
        } else if (value instanceof TimeZone zone) {
            return zone.getID();
        } else if (value instanceof Properties properties) {
            return properties + " " + properties.getProperty("size");
        } else if (value instanceof BlockingQueue<?> queue) {
            return queue + " " + queue.remainingCapacity();
        } else if (value instanceof AtomicMarkableReference<?> reference) {
            return reference.getReference() + " " + reference.isMarked();
        } else if (value instanceof AtomicStampedReference<?> reference) {
            return reference.getReference() + " " + reference.getStamp();
        }
        return value;
    }
}
