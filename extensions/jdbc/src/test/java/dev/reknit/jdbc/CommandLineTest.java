package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.shared.SharedNode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.ReknitTest;
import java.io.BufferedReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.LongBinaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** How the command line shows and copies durable objects in a database. */
@ReknitTest
@Tag("integration")
class CommandLineTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final LongBinaryOperator deposits = WovenClasses.make(LongBinaryOperator.class, "Deposits");

    /** Leaves a balance of 10 in account 1 and of 7 in account 2. The store is open for the second time. */
    @BeforeEach
    void useAccounts(Environment environment) {
        environment.configuration().set("reknit.store.default.type", "jdbc");
        environment.configuration().set("reknit.store.default.url", url);
        assertThat(deposits.applyAsLong(1, 5)).isEqualTo(5);
        assertThat(deposits.applyAsLong(2, 7)).isEqualTo(7);
        Stores.of(environment).close();
        assertThat(deposits.applyAsLong(1, 5)).isEqualTo(10);
    }

    private static String run(int code, String... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        assertThat(Reknit.run(out, out, arguments)).as(printed.toString()).isEqualTo(code);
        return printed.toString();
    }

    @Test
    void storeInUse_isShown() {
        assertThat(run(0, "list", url)).contains("dev.reknit.jdbc.woven.Account  owner 1", "owner 2");
        assertThat(run(0, "show", url + "#default", "Account", "owner 2")).contains("balance = 7");
        assertThat(run(0, "log", url, "Account", "owner 1")).contains("Account.deposit", "balance = 5");
        assertThat(run(0, "verify", url)).contains("Nothing is wrong.");
    }

    @Test
    void holders_areShownWithTheirTokens(Environment environment) {
        assertThat(run(0, "holders", url))
                .containsPattern("store default +2  [0-9T:.-]+Z  process "
                        + ProcessHandle.current().pid() + " on ");
        assertThat(run(0, "holders", url, "--json")).contains("\"name\":\"store default\",\"token\":2");
        Stores.of(environment).close();
        assertThat(run(0, "holders", url)).contains("There are no holders.");
    }

    @Test
    void sharedStore_isShownAsOneStore(Environment environment) throws Exception {
        Stores.of(environment).close();
        environment.configuration().set("reknit.store.default.shared", "on");
        environment.configuration().set("reknit.store.default.name", "carts");
        long unused = deposits.applyAsLong(1, 5) + deposits.applyAsLong(2, 7);
        assertThat(run(0, "list", url + "#carts"))
                .containsSubsequence("OBJECT", "woven.Account  owner 1", "woven.Account  owner 2");
        assertThat(run(0, "show", url + "#carts", "Account", "owner 2")).contains("balance = 7");
        assertThat(run(3, "show", url + "#carts")).contains("Which object? There are: ", "Account \"owner 1\"");
        assertThat(run(0, "verify", url + "#carts")).contains("Nothing is wrong.");
        assertConsoleShowsAccounts(url + "#carts");
    }

    @Test
    void storeInUse_isBrowsedInTheConsole() throws Exception {
        assertConsoleShowsAccounts(url);
    }

    private static void assertConsoleShowsAccounts(String store) throws Exception {
        PipedReader printed = new PipedReader();
        PrintWriter out = new PrintWriter(new PipedWriter(printed));
        Thread console = new Thread(() -> {
            try (out) {
                Reknit.run(out, new PrintWriter(System.err, true), "console", store);
            }
        });
        console.start();
        try {
            HttpClient client = HttpClient.newBuilder()
                    .cookieHandler(new CookieManager())
                    .followRedirects(HttpClient.Redirect.NORMAL)
                    .build();
            URI root = get(client, URI.create(new BufferedReader(printed).readLine()))
                    .uri();
            assertThat(get(client, root.resolve("api/objects")).body()).contains("owner 1", "owner 2");
            assertThat(get(client, root.resolve("api/state?name=dev.reknit.jdbc.woven.Account&key=owner+2"))
                            .body())
                    .contains("\"balance\",\"value\":\"7\"");
        } finally {
            console.interrupt();
            console.join();
        }
    }

    private static HttpResponse<String> get(HttpClient client, URI address) throws Exception {
        return client.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void sharedObject_showsItsHolder_andIsRepaired(Environment environment) {
        Stores.of(environment).close();
        environment.configuration().set("reknit.store.default.shared", "on");
        environment.configuration().set("reknit.store.default.name", "carts");
        Wallet wallet = (Wallet) Checkpoints.get(SharedNode.WALLET, "ann");
        JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
        wallet.add(1);
        wallet.add(2);
        long second = sql.queryForObject("select version from reknit_object", Long.class);
        wallet.add(4);
        String object = "carts/" + SharedNode.WALLET.getName() + "/ann";
        assertThat(run(0, "holders", url)).doesNotContain("object " + object);
        Stores.of(environment).shared("default", null).open(new Member(SharedNode.WALLET.getName(), "bob"), List.of());
        assertThat(run(0, "holders", url)).containsOnlyOnce("object " + object.replace("/ann", "/bob"));
        Stores.of(environment).close();
        sql.update("delete from reknit_piece where number = ?", second);
        run(1, "verify", url + "#carts");
        assertThatThrownBy(() -> Checkpoints.get(SharedNode.WALLET, "ann")).isInstanceOf(StoreCorruptException.class);
        run(1, "repair", url + "#" + object, "--yes");
        assertThat(((Wallet) Checkpoints.get(SharedNode.WALLET, "ann")).amounts())
                .startsWith(1L);
        run(0, "verify", url + "#carts");
    }

    @Test
    void missingStore_isReportedWithTheExistingOnes() {
        assertThat(run(3, "list", url + "#shop"))
                .contains("There is no store shop in jdbc:h2:mem:", "There are: default.");
    }

    @Test
    void store_isCopiedToAFolderAndBack(@TempDir Path folder, Environment environment) {
        String copy = folder.resolve("copy").toString();
        assertThat(run(0, "copy", url, copy)).contains("copied to " + copy);
        assertThat(run(0, "copy", copy, url + "#back")).contains("copied to " + url + "#back");
        assertThat(run(0, "copy", copy, url + "#back")).contains("already copied to");
        assertThat(deposits.applyAsLong(2, 100)).isEqualTo(107);
        assertThat(run(3, "copy", url, url + "#back")).contains("There is something in jdbc:h2:mem:");
        Stores.of(environment).close();
        environment.configuration().set("reknit.store.default.name", "back");
        assertThat(deposits.applyAsLong(1, 1)).isEqualTo(11);
        assertThat(deposits.applyAsLong(2, 1)).isEqualTo(8);
    }

    @Test
    void store_becomesShared_andIsExportedWhole(Environment environment) {
        assertThat(run(0, "copy", url, url + "#many", "--shared")).contains("a shared store with 2 objects");
        assertThat(run(0, "export", url + "#many"))
                .hasLineCount(2)
                .containsSubsequence("\"balance\":10", "\"balance\":7");
        Stores.of(environment).close();
        environment.configuration().set("reknit.store.default.shared", "on");
        assertThatThrownBy(() -> deposits.applyAsLong(1, 1))
                .hasMessageContaining("reknit copy URL#default URL#NEW --shared");
        environment.configuration().set("reknit.store.default.name", "many");
        assertThat(deposits.applyAsLong(1, 1)).isEqualTo(11);
        assertThat(deposits.applyAsLong(2, 1)).isEqualTo(8);
    }

    @Test
    void storeInUse_isBackedUpAndRestoredToTheDatabase(@TempDir Path folder, Environment environment) {
        String backups = folder.resolve("backups").toString();
        assertThat(run(0, "backup", url, "--to", backups)).startsWith("backup 1 of jdbc:h2:mem:");
        assertThat(deposits.applyAsLong(2, 100)).isEqualTo(107);
        assertThat(run(0, "backup", url, "--to", backups)).startsWith("backup 2 of jdbc:h2:mem:");
        assertThat(run(0, "restore", backups, "--to", url + "#back", "--backup", "1"))
                .contains(" restored and verified in ");
        Stores.of(environment).close();
        environment.configuration().set("reknit.store.default.name", "back");
        assertThat(deposits.applyAsLong(1, 1)).isEqualTo(11);
        assertThat(deposits.applyAsLong(2, 1)).isEqualTo(8);
        run(0, "restore", backups, "--to", url + "#newest");
        Stores.of(environment).close();
        environment.configuration().set("reknit.store.default.name", "newest");
        assertThat(deposits.applyAsLong(1, 1)).isEqualTo(11);
        assertThat(deposits.applyAsLong(2, 1)).isEqualTo(108);
    }
}
