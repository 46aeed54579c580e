package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.StoreUser;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.woven.CommandWallet;
import dev.reknit.jdbc.woven.EffectWallet;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Three processes add unique numbers to random wallets, while they are killed and paused. Whatever the timing, each
 * acknowledged number has to be there once, after exactly those that its call saw.
 */
public abstract class SharedChaos {
    private static final int FAULTS = 20;
    private static final int KEYS = 12;
    private static final int THREADS = 3;
    private static final int CALLS_BETWEEN_FAULTS = 15;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Queue<String> answers = new ConcurrentLinkedQueue<>();
    private final List<Server> servers = new ArrayList<>();
    private int started;

    private record Server(StoreUser process, Thread reader, AtomicInteger acknowledged) {
        void awaitCalls() {
            int goal = acknowledged.get() + CALLS_BETWEEN_FAULTS;
            Instance.await(() -> acknowledged.get() >= goal);
        }

        void kill() throws IOException, InterruptedException {
            process.signal("KILL");
            reader.join();
            process.close();
        }
    }

    protected abstract String newUrl();

    /** Takes the URL, the number of the process, and the seed. Ends with its parent. */
    public static void main(String[] arguments) throws IOException {
        StoreUser.configure(Environment.system(), arguments[0], "default", "2s");
        Environment.system().configuration().set("reknit.store.default.shared", "on");
        AtomicLong numbers = new AtomicLong(Long.parseLong(arguments[1]) << 32);
        for (int i = 0; i < THREADS; i++) {
            Random random = new Random(Long.parseLong(arguments[2]) + numbers.get() + i);
            new Thread(() -> serve(random, numbers)).start();
        }
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private static void serve(Random random, AtomicLong numbers) {
        Wallet[] kept = new Wallet[KEYS];
        while (true) {
            int key = random.nextInt(KEYS);
            long number = numbers.incrementAndGet();
            try {
                if (kept[key] == null || random.nextBoolean()) {
                    kept[key] = (Wallet) Checkpoints.get(type(key), "key " + key);
                }
                System.out.println("added " + key + " " + number + " " + kept[key].add(number));
            } catch (StoreException unknownOutcome) {
                System.out.println("unknown " + unknownOutcome);
            } catch (RuntimeException unexpected) {
                System.out.println("unexpected " + unexpected);
            }
        }
    }

    private static Class<?> type(int key) {
        return key % 4 == 0 ? CommandWallet.class : EffectWallet.class;
    }

    private Server start(String url) throws IOException {
        StoreUser process = StoreUser.startWoven(SharedChaos.class, url, "" + ++started, "" + seed);
        AtomicInteger acknowledged = new AtomicInteger();
        Thread reader = new Thread(() -> process.answers().forEach(each -> {
            answers.add(each);
            acknowledged.addAndGet(each.startsWith("added") ? 1 : 0);
        }));
        reader.start();
        return new Server(process, reader, acknowledged);
    }

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Server each : servers) {
            each.process.close();
        }
    }

    @Test
    @Timeout(900)
    void killedAndPausedProcesses_loseAndDuplicateNoUpdate() throws Exception {
        String url = newUrl();
        Random random = new Random(seed);
        while (servers.size() < 3) {
            servers.add(start(url));
        }
        for (int left = FAULTS; left > 0; left--) {
            servers.forEach(Server::awaitCalls);
            Server victim = servers.get(random.nextInt(3));
            if (left % 2 == 0) {
                victim.process.signal("STOP");
                servers.stream().filter(each -> !each.equals(victim)).forEach(Server::awaitCalls);
                victim.process.signal("CONT");
            } else {
                victim.kill();
                servers.remove(victim);
                if (left > 1) {
                    servers.add(start(url));
                }
            }
        }
        servers.forEach(Server::awaitCalls);
        for (Server each : servers) {
            each.kill();
        }
        check(new DriverManagerDataSource(url));
    }

    private void check(DataSource database) {
        Set<String> stored = new HashSet<>();
        try (SharedNode reader = new SharedNode(database)) {
            for (int key = 0; key < KEYS; key++) {
                List<Long> amounts = reader.get(WovenClasses.load(type(key).getSimpleName()), "key " + key)
                        .amounts();
                assertThat(amounts).as("seed %d", seed).doesNotHaveDuplicates();
                long sum = 0;
                for (long each : amounts) {
                    sum += each;
                    stored.add("added " + key + " " + each + " " + sum);
                }
            }
        }
        List<String> unknown =
                answers.stream().filter(each -> each.startsWith("unknown")).toList();
        System.out.println("Chaos: " + answers.size() + " answers, " + stored.size() + " updates, " + unknown.size()
                + " failures " + unknown.stream().limit(3).toList());
        assertThat(answers.stream().filter(each -> !stored.contains(each) && !each.startsWith("unknown")))
                .as("seed %d", seed)
                .isEmpty();
    }
}
