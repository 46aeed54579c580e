package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Till;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.function.LongUnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Two applications that share one store.
 *
 * <p>{@code Deposits} adds an amount to the account of an owner, releases the account, and returns its balance.
 * {@code Kept} keeps the account of owner 1 instead.
 */
@Timeout(60)
public class SharedStoreTest {
    private final String url = newUrl();
    private final Environment one = program("on");
    private final Environment other = program("on");

    /** The URL of an empty database. */
    protected String newUrl() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    private Environment program(String shared) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.type", "jdbc");
        environment.configuration().set("reknit.store.default.url", url);
        environment.configuration().set("reknit.store.default.shared", shared);
        return environment;
    }

    @AfterEach
    void endPrograms() {
        Stores.of(one).close();
        Stores.of(other).close();
    }

    private static <T> T in(Environment program, Callable<T> task) throws Exception {
        return program.call(task);
    }

    private static LongBinaryOperator deposits() {
        return WovenClasses.make(LongBinaryOperator.class, "Deposits");
    }

    @Test
    void releasedObject_continuesInAnotherProcess() throws Exception {
        LongBinaryOperator here = deposits();
        LongBinaryOperator there = deposits();
        for (int i = 0; i < 5; i++) {
            long before = 10L * i;
            assertThat(in(one, () -> here.applyAsLong(1, 5))).isEqualTo(before + 5);
            assertThat(in(other, () -> there.applyAsLong(1, 5))).isEqualTo(before + 10);
        }
    }

    @Test
    void objectInUse_belongsToOneProcess_andOtherObjectsAreFree() throws Exception {
        LongUnaryOperator kept = WovenClasses.make(LongUnaryOperator.class, "Kept");
        in(one, () -> kept.applyAsLong(5));
        LongBinaryOperator there = deposits();
        assertThatThrownBy(() -> in(other, () -> there.applyAsLong(1, 5)))
                .isInstanceOf(StoreLockedException.class)
                .hasMessageContaining("#default/dev.reknit.jdbc.woven.Account/owner 1 is held by this process, process "
                        + ProcessHandle.current().pid());
        assertThat(in(other, () -> there.applyAsLong(2, 5))).isEqualTo(5);
        assertThat(in(one, () -> kept.applyAsLong(5))).isEqualTo(10);
        Stores.of(one).close();
        assertThat(in(other, () -> there.applyAsLong(1, 5))).isEqualTo(15);
    }

    @Test
    @Tag("integration")
    void unreferencedObject_isFree() throws Exception {
        in(one, () -> WovenClasses.make(LongUnaryOperator.class, "Kept").applyAsLong(5));
        LongBinaryOperator there = deposits();
        long balance = 0;
        while (balance == 0) {
            System.gc();
            try {
                balance = in(other, () -> there.applyAsLong(1, 5));
            } catch (StoreLockedException notYet) {
                Thread.onSpinWait();
            }
        }
        assertThat(balance).isEqualTo(10);
    }

    @Test
    @SuppressWarnings("unchecked")
    void objects_areListedAndDeletedByEitherProcess() throws Exception {
        LongBinaryOperator here = deposits();
        in(one, () -> here.applyAsLong(1, 5));
        in(one, () -> here.applyAsLong(2, 5));
        Function<String, Collection<String>> owners = WovenClasses.make(Function.class, "Owners");
        assertThat(in(other, () -> owners.apply(null))).containsExactly("owner 1", "owner 2");
        assertThat(in(other, () -> owners.apply("owner 1"))).containsExactly("owner 2");
        assertThat(in(one, () -> here.applyAsLong(1, 5))).isEqualTo(5);
    }

    @Test
    void rowsAndAnObject_changeTogether() throws Exception {
        DataSource database = new DriverManagerDataSource(url);
        Program.createLedger(database);
        DataSource joined = in(one, () -> AtomicDataSource.of(database));
        Till till = in(one, () -> WovenClasses.make(Till.class, "DurableTill"));
        in(one, () -> {
            till.atomically(() -> {
                till.deposit(3);
                Program.run(joined, "insert into ledger values (3)");
            });
            return till;
        });
        Stores.of(one).close();
        in(other, () -> AtomicDataSource.of(database));
        assertThat(in(other, () -> WovenClasses.make(Till.class, "DurableTill")).balance())
                .isEqualTo(3)
                .isEqualTo(Program.sum(database));
    }

    @Test
    void processesThatDisagreeOnSharing_areRejected() throws Exception {
        LongBinaryOperator here = deposits();
        in(one, () -> here.applyAsLong(1, 5));
        Environment alone = program("off");
        assertThatThrownBy(() -> in(alone, () -> deposits().applyAsLong(1, 5)))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("is shared by several processes. Set reknit.store.<name>.shared = on here, too");
        alone.configuration().set("reknit.store.default.name", "own");
        in(alone, () -> deposits().applyAsLong(1, 5));
        Stores.of(alone).close();
        Environment late = program("on");
        late.configuration().set("reknit.store.default.name", "own");
        assertThatThrownBy(() -> in(late, () -> deposits().applyAsLong(1, 5)))
                .hasMessageContaining("was created for a single process, and cannot be shared");
    }
}
