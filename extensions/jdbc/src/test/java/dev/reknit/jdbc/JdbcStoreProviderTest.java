package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.ReknitTest;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings of a JDBC store, and the errors for invalid ones. */
@ReknitTest
class JdbcStoreProviderTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private Environment environment;

    @BeforeEach
    void takeTheEnvironment(Environment given) {
        environment = given;
        set("type", "jdbc");
    }

    private void set(String word, String value) {
        environment.configuration().set("reknit.store.default." + word, value);
    }

    private Store open() {
        return Stores.of(environment).named("default");
    }

    @Test
    void store_isInTheDatabase() {
        set("url", url);
        set("user", "sa");
        set("name", "shop");
        set("compression", "on");
        Store store = open();
        assertThat(store).hasToString(url.replaceAll(";.*", "") + "#shop");
        assertThat(store.append(1, buffer -> buffer.putInt(7), Durability.SYNC)).isEqualTo(1);
        Stores.of(environment).close();
        assertThat(open().durable()).isGreaterThanOrEqualTo(1);
    }

    @Test
    void missingUrl_isReported() {
        assertThatThrownBy(this::open)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("reknit.store.default.url is missing", "jdbc:postgresql:", "DataSources");
    }

    @Test
    void urlOfNoDatabase_isRejected() {
        set("url", "localhost:5432");
        assertThatThrownBy(this::open).hasMessageContaining("allowed: a url that begins with jdbc:");
    }

    @Test
    void missingDriver_isNamed() {
        set("url", "jdbc:oracle:thin:@//localhost/shop?password=secret");
        assertThatThrownBy(this::open)
                .hasMessageContaining(
                        "no driver on the class path is for jdbc:oracle:thin:@//localhost/shop, there are")
                .hasMessageContaining("org.h2.Driver")
                .hasMessageNotContaining("secret")
                .hasMessageEndingWith("add the driver of the database to the dependencies");
    }

    @Test
    void leaseOutOfRange_isRejected() {
        set("url", url);
        set("lease", "10ms");
        assertThatThrownBy(this::open).hasMessageContaining("allowed: 1s to 1h");
    }

    @Test
    void wrongPassword_isReported(@TempDir Path folder) {
        set("url", "jdbc:h2:" + folder.resolve("shop"));
        set("user", "shop");
        set("password", "one");
        open();
        Stores.of(environment).close();
        set("password", "other");
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreException.class)
                .hasMessageStartingWith("Cannot connect to jdbc:h2:")
                .hasMessageEndingWith(". Set the right user and password.");
    }
}
