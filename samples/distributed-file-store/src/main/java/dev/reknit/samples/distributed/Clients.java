package dev.reknit.samples.distributed;

import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that write files through one member, read them through a randomly chosen one, and record the acknowledged
 * writes. A file's content is derived from its number.
 */
final class Clients {
    private static final int CLIENTS = 6;
    private static final long PAUSE_MILLIS = 200;

    private final Members members;
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final AtomicInteger numbers = new AtomicInteger();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Integer> missing = ConcurrentHashMap.newKeySet();

    Clients(Members members) {
        this.members = members;
    }

    void start() {
        for (int i = 0; i < CLIENTS; i++) {
            var _ = threads.submit(() -> {
                while (true) {
                    putAndRead(numbers.incrementAndGet());
                    Thread.sleep(PAUSE_MILLIS);
                }
            });
        }
    }

    private void putAndRead(int file) throws InterruptedException {
        if (members.ask(anyMember(), "PUT", Member.FILES + file, content(file)).status() == 201) {
            acknowledged.add(file);
            compare(file, members.ask(anyMember(), "GET", Member.FILES + file, new byte[0]));
        }
    }

    private static String anyMember() {
        return Members.NAMES.get(ThreadLocalRandom.current().nextInt(Members.NAMES.size()));
    }

    private static byte[] content(int file) {
        Random chance = new Random(file);
        byte[] content = new byte[1 + chance.nextInt(8_000)];
        chance.nextBytes(content);
        return content;
    }

    private void compare(int file, Member.Reply reply) {
        if (reply.status() < 500 && !Arrays.equals(reply.body(), content(file))) {
            missing.add(file);
        }
    }

    int acknowledged() {
        return acknowledged.size();
    }

    /** Waits until {@code more} additional files have been acknowledged. */
    void await(int more) throws IOException, InterruptedException {
        Instant end = Instant.now().plusSeconds(120);
        for (int goal = acknowledged() + more; acknowledged() < goal; Thread.sleep(20)) {
            if (Instant.now().isAfter(end)) {
                throw new IOException("the members have taken no " + more + " files in two minutes");
            }
        }
    }

    void stop() throws InterruptedException {
        threads.shutdownNow();
        threads.awaitTermination(1, TimeUnit.MINUTES);
    }

    /**
     * Reads each acknowledged file through each member. Returns the files that were missing or wrong in any read so
     * far.
     */
    Set<Integer> missing() throws IOException, InterruptedException {
        for (int file : acknowledged) {
            for (String each : Members.NAMES) {
                compare(file, members.insist(each, Member.FILES + file));
            }
        }
        return missing;
    }
}
