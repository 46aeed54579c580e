package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Bookings;
import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.StoreUser;
import dev.reknit.jdbc.woven.StoredBookings;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Processes with six threads each make transfers and edits on 20 bookings, while their connections are cut and they are
 * killed. Each request leaves its id in its bookings, which this process compares with the answers.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
@Timeout(1800)
class ExactLedgerTest {
    private static final boolean IS_SLOW = Boolean.getBoolean("reknit.slow");
    private static final int REQUESTS = IS_SLOW ? 5_000 : 150;
    private static final int FAULTS = IS_SLOW ? 25 : 5;
    private static final int BOOKINGS = 20;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Map<String, String> outcomes = new ConcurrentHashMap<>();
    private final AtomicInteger answered = new AtomicInteger();
    private int started;

    private record Server(StoreUser process, Thread reader) {
        void kill() throws IOException, InterruptedException {
            process.signal("KILL");
            reader.join();
            process.close();
        }
    }

    /** A state with unwoven bookings is reloaded after each foreign commit; the other one catches up in place. */
    static Stream<Kind> cases() {
        return Stream.of(Kind.UNWOVEN, Kind.WOVEN).limit(IS_SLOW ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void eachRequestThatReturned_isStoredOnce(Kind everyOther) throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            String url = server.newSchemaUrl();
            DataSource database = new DriverManagerDataSource(url);
            try (SharedNode node = new SharedNode(database)) {
                Bookings bookings = TwoBookingNodes.get(node);
                bookings.saveAll(
                        IntStream.range(0, BOOKINGS)
                                .mapToObj(i -> bookings.create(i % 2 == 0 ? Kind.WOVEN : everyOther))
                                .toList(),
                        () -> {});
            }
            serve(url, new JdbcTemplate(database), List.of("on", "on"));
            try (SharedNode node = new SharedNode(database)) {
                check(TwoBookingNodes.get(node).findAll());
            }
        }
    }

    private void serve(String url, JdbcTemplate sql, List<String> modes) throws Exception {
        List<Server> servers = new ArrayList<>();
        try {
            for (String each : modes) {
                servers.add(start(url, each));
            }
            for (int i = 1; i <= FAULTS; i++) {
                int goal = i * REQUESTS / FAULTS;
                Instance.await(() -> answered.get() >= goal);
                if (i % 10 == 3) {
                    int victim = i / 10 % 2;
                    servers.remove(victim).kill();
                    servers.add(victim, start(url, modes.get(victim)));
                } else {
                    sql.execute("select pg_terminate_backend(pid) from pg_stat_activity"
                            + " where xact_start is not null and pid <> pg_backend_pid()");
                }
            }
        } finally {
            for (Server each : servers) {
                each.kill();
            }
        }
    }

    private Server start(String url, String mode) throws IOException {
        StoreUser process = StoreUser.startWoven(Requests.class, url, mode, "" + ++started, "" + seed);
        Thread reader = new Thread(() -> process.answers()
                .filter(each -> each.endsWith("."))
                .forEach(each -> {
                    String[] words = each.split(" ", 2);
                    if (outcomes.put(words[0], words[1]) != null) {
                        answered.incrementAndGet();
                    }
                }));
        reader.start();
        Instance.await(() -> outcomes.containsKey(started + "/0/0"));
        return new Server(process, reader);
    }

    private void check(List<Booking> all) {
        Map<String, Integer> halves = new HashMap<>();
        for (Booking each : all) {
            List<String> notes = each.copy().notes();
            notes.forEach(note -> halves.merge(note.substring(1), 1, Integer::sum));
            assertThat(notes).as("seed %d", seed).doesNotHaveDuplicates();
            assertThat(each.credit())
                    .as("seed %d", seed)
                    .isEqualTo(100
                            + notes.stream()
                                    .mapToInt(note -> note.startsWith("+") ? 1 : -1)
                                    .sum());
        }
        Map<String, Integer> counts = new HashMap<>();
        outcomes.values().forEach(each -> counts.merge(each, 1, Integer::sum));
        System.out.println("Ledger: " + counts);
        assertThat(outcomes.keySet()).containsAll(halves.keySet());
        assertThat(counts).containsKeys("returned.", "declined.");
        outcomes.forEach((id, outcome) -> {
            List<Integer> allowed = switch (outcome) {
                case "returned." -> List.of(2);
                case "declined.", "failed." -> List.of(0);
                case "began.", "unknown." -> List.of(0, 2);
                default -> throw new AssertionError("seed " + seed + ": " + outcome);
            };
            assertThat(halves.getOrDefault(id, 0))
                    .as("seed %d: %s %s", seed, id, outcome)
                    .isIn(allowed);
        });
    }

    /** The application. A request with the same booking on both sides is an edit. */
    record Requests(Bookings bookings, TransactionTemplate template) {
        /** Takes the URL, the mode, the number of the process, and the seed. Ends with its parent. */
        public static void main(String[] arguments) throws IOException {
            StoreUser.configure(Environment.system(), arguments[0], "default", "10s");
            Environment.system().configuration().set("reknit.store.default.shared", arguments[1]);
            Environment.system().configuration().set("reknit.store.default.timeout", "5s");
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(arguments[0]);
            TransactionTemplate template =
                    new TransactionTemplate(new DataSourceTransactionManager(AtomicDataSource.of(pool)));
            Requests requests = new Requests(Checkpoints.get(StoredBookings.class, "shop"), template);
            for (int i = 0; i < 6; i++) {
                String name = arguments[2] + "/" + i + "/";
                Random random = new Random(Long.parseLong(arguments[3]) + name.hashCode());
                new Thread(() -> IntStream.iterate(0, n -> n + 1).forEach(n -> requests.answer(name + n, random)))
                        .start();
            }
            System.in.readAllBytes();
            Runtime.getRuntime().halt(0);
        }

        private void answer(String id, Random random) {
            System.out.println(id + " began.");
            String outcome = "returned";
            try {
                request(id, random);
            } catch (ConcurrentModificationException declined) {
                outcome = "declined";
            } catch (RefusedCallException unexpected) {
                outcome = unexpected.toString();
            } catch (RuntimeException failure) {
                boolean isUnknown = Stream.<Throwable>iterate(failure, each -> each != null, Throwable::getCause)
                        .anyMatch(each -> each.toString().contains("Unknown"));
                outcome = isUnknown ? "unknown" : "failed";
            }
            System.out.println(id + " " + outcome + ".");
        }

        private void request(String id, Random random) {
            long from = 1 + random.nextInt(BOOKINGS);
            long to = random.nextBoolean() ? from : 1 + random.nextInt(BOOKINGS);
            int form = random.nextInt(3);
            boolean declines = random.nextInt(8) == 0;
            Runnable end = () -> {
                if (declines) {
                    throw new ConcurrentModificationException();
                }
            };
            Runnable live = () -> {
                bookings.saveAll(move(id, bookings.find(from), bookings.find(to)), () -> {});
                end.run();
            };
            if (form == 0) {
                Booking source = bookings.copyOf(from);
                bookings.saveAll(move(id, source, to == from ? source : bookings.copyOf(to)), end);
            } else if (form == 1) {
                bookings.atomically(live);
            } else {
                template.executeWithoutResult(status -> live.run());
            }
        }

        private static List<Booking> move(String id, Booking from, Booking to) {
            from.add(-1);
            from.notes().add("-" + id);
            to.add(1);
            to.notes().add("+" + id);
            return List.of(from, to);
        }
    }
}
