package dev.reknit.jdbc.lease;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Locks in a database, as two processes see them.
 *
 * <p>{@code take} returns a lease with a fencing token, which is 0 if another process holds the lock.
 * {@code database.pass} advances the clock of the database.
 */
public class JdbcLeaseStoreTest {
    private static final Duration LENGTH = Duration.ofSeconds(10);
    private static final String LOCK = "lock report";

    private final TestDatabase database = newDatabase();
    private final JdbcLeaseStore one = new JdbcLeaseStore(database.connect(), LENGTH);
    private final LeaseStore two = new JdbcLeaseStore(database.connect(), LENGTH);

    protected TestDatabase newDatabase() {
        return TestDatabase.inMemory();
    }

    protected int steps() {
        return Boolean.getBoolean("reknit.slow") ? 100_000 : 1_000;
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void names_areComparedExactly() throws IOException {
        List<String> names = List.of("lock a", "lock A", "lock a ", "lock \u00e4", "lock \ud83d\ude00");
        assertThat(names).allMatch(each -> one.take(each).token() > 0);
        assertThat(new Leases(database.connect()).held())
                .map(each -> each.name())
                .containsExactlyInAnyOrderElementsOf(names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void minHold_outlastsTheHolder(boolean crashes) {
        long token = one.take(LOCK).token();
        assertThat(one.renew(LOCK, token, Duration.ofSeconds(60))).isTrue();
        if (crashes) {
            database.run("update reknit_lease set process = replace(process, ' "
                    + ProcessHandle.current().pid() + " ', ' 999999999 x')");
        } else {
            assertThat(one.release(LOCK, token, Duration.ofSeconds(60))).isTrue();
        }
        database.pass(Duration.ofSeconds(59));
        assertThat(two.take(LOCK).token()).isZero();
        database.pass(Duration.ofSeconds(1));
        assertThat(two.take(LOCK).token()).isGreaterThan(token);
    }

    @Test
    void idleNames_areDeleted_andTokensRiseEvenIfTheClockIsSetBack() throws IOException {
        long plain = one.take(LOCK).token();
        one.release(LOCK, plain);
        long ahead = one.take("lock a[key=1]", 9_000_000).token();
        one.release("lock a[key=1]", ahead);
        long held = one.take("lock a[key=2]").token();
        database.pass(Duration.ofMinutes(1));
        assertThat(one.renew("lock a[key=2]", held)).isTrue();
        one.deleteIdle();
        one.deleteIdle();
        List<String> names = database.connect()
                .execute((connection, again) ->
                        Sql.list(connection, "select name from reknit_lease", row -> row.getString(1)));
        assertThat(names).containsOnly("floor", "lock a[key=2]");
        database.pass(Duration.ofMinutes(-5));
        assertThat(two.take(LOCK).token()).isGreaterThan(plain);
        assertThat(two.take("lock a[key=1]").token()).isGreaterThan(ahead);
    }

    @Test
    void lease_hasOneHolder() {
        long token = one.take(LOCK).token();
        assertThat(token).as("the time of the database").isEqualTo(1_000_000);
        assertThat(two.take(LOCK).token()).isZero();
        assertThat(two.take(LOCK).holder())
                .startsWith("process " + ProcessHandle.current().pid() + " on ");
        assertThat(two.take("lock other").token()).isPositive();
        one.release(LOCK, token);
        assertThat(two.take(LOCK).token()).isEqualTo(token + 1);
    }

    @Test
    void tokens_continueAboveThoseOfAnotherLockStore() {
        for (long above : new long[] {5_000_000, 7_000_000}) {
            assertThat(one.take(LOCK, above).token()).isEqualTo(above + 1);
            one.release(LOCK, above + 1);
        }
    }

    @Test
    void renewalThatComesAfterTheRelease_blocksNobody() {
        long token = one.take(LOCK).token();
        one.release(LOCK, token);
        assertThat(one.renew(LOCK, token)).isFalse();
        assertThat(two.take(LOCK).token()).isPositive();
    }

    @Test
    void holderThatIsLate_isReplacedAndCanNeitherRenewNorRelease() {
        long token = one.take(LOCK).token();
        database.pass(Duration.ofSeconds(7));
        assertThat(one.renew(LOCK, token)).isTrue();
        database.pass(Duration.ofSeconds(9));
        assertThat(two.take(LOCK).token()).isZero();
        database.pass(Duration.ofSeconds(2));
        assertThat(two.take(LOCK).token()).isEqualTo(token + 18_000);
        assertThat(one.renew(LOCK, token)).isFalse();
        one.release(LOCK, token);
        assertThat(one.take(LOCK).token()).isZero();
    }

    @Test
    void connectionThatBreaks_leavesOneHolderAndOneToken() {
        for (boolean behind : new boolean[] {false, true}) {
            for (int i = 1; i <= 4; i++) {
                String name = LOCK + i + behind;
                database.wire.cutAt(database.wire.messages() + i, behind);
                long token = one.take(name).token();
                assertThat(token).isPositive();
                assertThat(two.take(name).token()).isZero();
                assertThat(one.renew(name, token)).isTrue();
            }
        }
    }

    /** Processes acquire, renew and release a lock, or are paused, while time passes and connections break. */
    @Test
    void randomSchedules_haveOneHolderAtATime_andATokenForEach() {
        long seed = Long.getLong("reknit.seed", new Random().nextLong());
        Random random = new Random(seed);
        List<LeaseStore> programs = List.of(one, two, new JdbcLeaseStore(database.connect(), LENGTH));
        long[] tokens = new long[programs.size()];
        int holder = -1;
        long highest = 0;
        long left = 0;
        for (int step = 0; step < steps(); step++) {
            String where = "seed " + seed + ", step " + step;
            int program = random.nextInt(programs.size());
            if (random.nextInt(5) == 0) {
                database.wire.cutAt(database.wire.messages() + 1 + random.nextInt(4), random.nextBoolean());
            }
            switch (random.nextInt(4)) {
                case 0 -> {
                    long token = programs.get(program).take(LOCK).token();
                    assertThat(token > 0).as(where).isEqualTo(left <= 0);
                    if (token > 0) {
                        assertThat(token).as(where).isGreaterThan(highest);
                        highest = token;
                        tokens[program] = token;
                        holder = program;
                        left = LENGTH.toMillis();
                    }
                }
                case 1 -> {
                    boolean isHeld =
                            tokens[program] != 0 && programs.get(program).renew(LOCK, tokens[program]);
                    assertThat(isHeld).as(where).isEqualTo(program == holder);
                    left = isHeld ? LENGTH.toMillis() : left;
                }
                case 2 -> {
                    if (tokens[program] != 0) {
                        programs.get(program).release(LOCK, tokens[program]);
                        tokens[program] = 0;
                    }
                    if (program == holder) {
                        holder = -1;
                        left = 0;
                    }
                }
                default -> {
                    int millis = random.nextInt((int) LENGTH.toMillis());
                    database.pass(Duration.ofMillis(millis));
                    left -= millis;
                }
            }
        }
    }

    @Test
    void unreachableDatabase_isNamed() {
        database.wire.setDown(true);
        assertThatThrownBy(() -> one.take(LOCK))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(
                        "the locks in jdbc:test cannot be reached: connection refused. Start the server, or correct the url");
    }

    /** Opens the locks from the configuration. */
    @ReknitTest
    static class ConfiguredTest {
        private static final Guard REPORT =
                Guard.of("report", policy(Locked.class).with(Locked::value, "report"));

        @Test
        void locks_areInTheDatabase(Environment environment) {
            environment.configuration().set("reknit.locks.type", "jdbc");
            environment
                    .configuration()
                    .set("reknit.locks.url", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
            List<Long> tokens = new ArrayList<>();
            REPORT.run(() -> tokens.add(Lease.token()));
            REPORT.run(() -> tokens.add(Lease.token()));
            assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
            assertThat(tokens.get(0)).isGreaterThan(1_700_000_000_000L);
        }

        @Test
        void urlWithoutType_isReported(Environment environment) {
            environment.configuration().set("reknit.locks.url", "jdbc:h2:mem:");
            assertThatThrownBy(() -> REPORT.run(() -> {}))
                    .hasMessageContaining("has no effect without reknit.locks.type");
        }

        @Test
        void invalidSettings_areReported(Environment environment) {
            environment.configuration().set("reknit.locks.type", "jdbc");
            assertThatThrownBy(() -> REPORT.run(() -> {}))
                    .isInstanceOf(LockedException.class)
                    .hasMessageContainingAll("reknit.locks.url", "jdbc:postgresql:");
        }
    }
}
