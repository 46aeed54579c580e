package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Checkout;
import com.acme.Shop;
import com.acme.Tickets;
import dev.reknit.cli.Reknit;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** Clicks through the console of real applications and stores. */
@Timeout(900)
class PagesTest {
    @AutoClose
    private static Browser browser;

    @TempDir
    Path folder;

    @BeforeAll
    static void startBrowser() {
        browser = new Browser();
    }

    @AfterEach
    void noScriptHasFailed() {
        browser.driver.get("about:blank");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void failingApplication_isExplainedUntilAndAfterItsCrash() throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), """
                com.acme.Shop/quote/Retry/maxRetries = 19
                reknit.store.default.folder = carts
                reknit.store.default.backup.to = backups
                """);
        try (Jvm shop = Jvm.start(folder, Shop.class.getName())) {
            assertThat(shop.ask("backup")).isEqualTo("done");
            try (Jvm console = Jvm.console(
                    Files.createDirectory(folder.resolve("elsewhere")),
                    shop.process().pid(),
                    "--values")) {
                browser.driver.get(console.readLine());
                overview(shop);
                methodsAndPools();
                history();
                markup();
                paging(shop);
                backups(shop);
                workflows(shop);
                browser.click("Cluster").shows("not a member of a cluster");
                shop.ask("join");
                cluster();
                shop.close();
                browser.click("Overview").shows("has ended. The last reading", "offline", "Shop.charge() is open");
                browser.screenshot("ended");
                browser.click("Workflows").click("declined").shows("charge failure");
            }
            browser.shows("The console has stopped");
        }
        damagedStore();
    }

    private void overview(Jvm shop) throws IOException {
        browser.shows("Nothing is wrong");
        assertThat(browser.driver.getCurrentUrl()).doesNotContain("token");
        shop.ask("60");
        browser.shows(
                "Breaker Shop.charge() is open",
                "reknit breaker " + shop.process().pid() + " 'Shop.charge()' reset",
                "2 of 3 members in use warehouse-south is ejected",
                "https://shop:***@prices.invalid",
                Shop.MARKUP);
        Browser.eventually(() -> {
            shop.ask("20");
            assertThat(browser.text())
                    .containsPattern("[1-9]\\S* calls 0 failures.* [1-9]\\S* retries.* [1-9]\\S* rejections");
        });
        assertThat(browser.driver.findElements(By.cssSelector(".chart canvas"))).hasSize(3);
        browser.screenshot("overview");
        browser.click("Copy").matches("Copied|Selected");
        browser.press("/", "no such event", Keys.ESCAPE).shows("No recent event matches");
    }

    private void methodsAndPools() throws IOException {
        browser.press("2")
                .shows("Shop.charge() Fallback CircuitBreaker", "open half-open in", "Bulkheads", "Rate limits");
        browser.screenshot("methods");
        browser.press("/", "quote").lacks("charge").press(Keys.TAB, Keys.ENTER);
        browser.matches("maxRetries 19 \\S*reknit.properties:1")
                .shows("value 8 code", " default", "Availability com.acme.Shop.quote 0");
        browser.screenshot("method");
        browser.click("Pools")
                .shows("warehouse-north in use", "warehouse-south ejected 5", "Shop.stock/warehouse-south 1")
                .click("Attributes")
                .shows("ejectionTime 1h code");
        browser.screenshot("pools");
        WebElement body = browser.driver.findElement(By.tagName("body"));
        String before = body.getCssValue("background-color");
        browser.press("t");
        assertThat(body.getCssValue("background-color")).isNotEqualTo(before);
    }

    private void history() throws IOException {
        browser.click("Objects").click("ann").shows("cents = 925", "cents 1375 925", "price = 450) removed");
        browser.lacks("lines[1]").click("notes").shows("[\"apiKeys\"] = ***", "https://ann:***@", "password = ***");
        browser.click("lines")
                .click("[1]")
                .shows("item = \"honey\" price = 725")
                .screenshot("object");
        browser.click("Cart.signIn(password = ***)").shows("password *** ***", "notes[\"apiKeys\"] *** ***");
        browser.click("Cart.add(item = \"tea\"").shows("cents = 450", "lines ArrayList (1)");
        String first = browser.text().replaceAll(".*State at position (\\d+).*", "$1");
        browser.submit("at", "yesterday").shows("neither a position nor a time");
        browser.submit("at", "2999-01-01 12:00").shows("cents = 925");
        browser.submit("since", first).shows("cents 450 925");
    }

    private void markup() throws IOException {
        String quoted = '"' + Shop.MARKUP + '"';
        browser.click("All objects").shows(Shop.MARKUP).screenshot("objects");
        browser.click("<img").click("notes").shows("[" + quoted + "] = " + quoted, "Cart.note(text = " + quoted);
        assertThat(browser.driver.findElements(By.cssSelector("main img, main script")))
                .isEmpty();
        browser.screenshot("markup");
    }

    private void paging(Jvm shop) throws IOException {
        browser.click("All objects").shows("guest-57").lacks("guest-58");
        browser.click("Next page").shows("guest-58").lacks("guest-57").click("wholesale");
        browser.click("lines").click("Show more (10 left)").shows("[109]");
        browser.click("Older").shows("cents = 60", "crate 59").lacks("crate 60");
        browser.click("All objects")
                .shows("guest-20")
                .submit("prefix", "guest-1")
                .lacks("guest-20");
        browser.click("guest-10").shows("cents = 10");
        shop.ask("buy");
        browser.click("Refresh").shows("cents 10 15");
    }

    private void backups(Jvm shop) throws IOException {
        browser.click("Backups")
                .matches("Last good backup of \\S+ \\S+ \\w+ ago")
                .shows("working", "--backup 1");
        browser.screenshot("backups");
        Files.move(folder.resolve("backups"), folder.resolve("unmounted"));
        assertThat(shop.ask("backup")).isEqualTo("failed");
        browser.shows("failing").click("Overview").shows("The last backup of store default failed");
    }

    private void workflows(Jvm shop) throws IOException {
        browser.click("Workflows").shows("serves no workflows");
        shop.ask("order");
        browser.click("Overview").shows("of Checkout.place is blocked");
        browser.click("Workflows")
                .shows("declined Checkout.place 1 failed", Shop.MARKUP)
                .screenshot("workflows");
        browser.click("<img")
                .shows(
                        "reserve result",
                        "charge failure",
                        "reknit runs " + shop.process().pid() + " retry");
        assertThat(browser.driver.findElements(By.cssSelector(".timeline .failed")))
                .isNotEmpty();
        browser.lacks(Shop.SECRET).screenshot("run");
    }

    @Test
    @Tag("smoke")
    void troubledRuns_areExplained_alsoInTheStoppedStore() throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.default.folder = runs");
        try (Jvm shop = Jvm.start(folder, Checkout.class.getName())) {
            shop.ask("trouble");
            try (Jvm console = Jvm.console(folder, shop.process().pid())) {
                browser.driver.get(console.readLine());
                browser.shows(
                                "55 runs of Checkout.mail have failed in the last hour",
                                "the customer has no address",
                                "20 runs of Checkout.transfer are retrying",
                                "the bank is down")
                        .screenshot("troubled-overview");
                browser.click("55 runs")
                        .shows("Next page")
                        .matches("retry --state=failed --since=1h --as-of=\\S+ Checkout.mail")
                        .lacks("transfer-");
                browser.screenshot("troubled-runs");
                browser.click("Next page").shows("mail-0 ").lacks("mail-54");
                browser.click("mail-0")
                        .shows("at com.acme.Checkout", "retry Checkout.mail mail-0")
                        .screenshot("troubled-run");
                browser.click("All runs").shows("transfer-19 Checkout.transfer 1 retrying");
                Browser.eventually(() -> {
                    browser.submit("search", "hang").click("Refresh").lacks("transfer-19");
                    assertThat(browser.text())
                            .contains(
                                    "in label since",
                                    "process " + shop.process().pid());
                });
                browser.submit("search", "preorder-2").click("preorder-2").shows("1 message is unread", "gift wrap");
                browser.click("All runs")
                        .shows("newest first")
                        .submit("search", "parcel")
                        .click("parcel");
                browser.shows("Published: at the depot").lacks(Shop.SECRET);
                browser.click("Methods")
                        .shows("Checkout.transfer")
                        .lacks("RunShard")
                        .lacks("StepAttempt")
                        .lacks("Slot.");
                browser.click("Objects").shows("The store has no objects");
                retryIsNotOfferedAfterCompensation(shop);
            }
        }
        try (Jvm console = Jvm.console(folder, "runs")) {
            browser.driver.get(console.readLine());
            browser.shows("55 runs of Checkout.mail have failed").click("Workflows");
            browser.shows("hanging Checkout.label 1 no owner").screenshot("troubled-stopped");
        }
    }

    private void retryIsNotOfferedAfterCompensation(Jvm shop) throws IOException {
        PrintWriter ignored = new PrintWriter(new StringWriter());
        String pid = String.valueOf(shop.process().pid());
        assertThat(Reknit.run(ignored, ignored, "runs", pid, "retry", "--state=blocked"))
                .isZero();
        assertThat(shop.ask("stuck")).isEqualTo("FAILED");
        browser.click("Workflows")
                .shows("newest first")
                .submit("search", "stuck")
                .click("stuck");
        browser.shows("delete Checkout.place stuck").lacks("retry Checkout.place");
    }

    private void damagedStore() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("carts"))) {
            for (Path each : files.toList()) {
                String bytes = Files.readString(each, StandardCharsets.ISO_8859_1);
                Files.writeString(each, bytes.replace("crate 50", "crate 5O"), StandardCharsets.ISO_8859_1);
            }
        }
        try (Jvm console = Jvm.console(folder, "carts", "--backups", "unmounted")) {
            browser.driver.get(console.readLine());
            browser.shows("is damaged", "reknit verify carts").lacks("Methods").screenshot("damaged");
            browser.click("Objects").click("ann").shows("is damaged", "cents = 925");
            browser.click("Backups").shows("Last good backup");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void clusterWithAMissingMember_showsRolesAndLag() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, loopback);
                ServerSocket b = new ServerSocket(0, 1, loopback);
                ServerSocket c = new ServerSocket(0, 1, loopback)) {
            Files.writeString(folder.resolve("reknit.properties"), """
                    reknit.store.default.type = cluster
                    reknit.store.default.timeout = 120s
                    reknit.store.default.members = a=%d, b=%d, c=%d
                    """.formatted(
                            a.getLocalPort(), b.getLocalPort(), c.getLocalPort()));
        }
        try (Jvm a = member("a");
                Jvm b = member("b");
                Jvm c = member("c")) {
            assertThat(List.of(a.readLine(), b.readLine(), c.readLine())).containsExactlyInAnyOrder("1", "2", "3");
            c.close();
            try (Jvm console = Jvm.console(folder, a.process().pid())) {
                browser.driver.get(console.readLine());
                cluster();
                browser.click("Objects").shows("restore one of its backups");
            }
        }
    }

    private Jvm member(String name) throws IOException {
        return Jvm.start(folder, "-Dreknit.store.default.member=" + name, Tickets.class.getName());
    }

    private void cluster() throws IOException {
        browser.click("Overview")
                .shows("Member c of cluster default")
                .click("Cluster")
                .matches("leader \\d+ \\d+ 0")
                .matches("c \\S+ unreachable");
        browser.matches("follower \\d+ \\d+ \\d+ reknit cluster \\d+ lead [ab] --store default")
                .screenshot("cluster");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void pausedApplication_isReported_andCountingEndsWithTheConsole() throws Exception {
        try (Jvm shop = Jvm.start(folder, Shop.class.getName())) {
            assertThat(shop.ask("counting")).isEqualTo("false");
            try (Jvm console = Jvm.console(folder, shop.process().pid())) {
                browser.driver.get(console.readLine());
                browser.shows("Nothing is wrong");
                shop.signal("STOP");
                browser.shows("does not respond").lacks("Nothing is wrong");
                shop.signal("CONT");
                browser.shows("Nothing is wrong");
                assertThat(shop.ask("counting")).isEqualTo("true");
                console.signal("TERM");
                console.process().waitFor();
            }
            assertThat(shop.ask("counting")).isEqualTo("false");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void sharedRuns_areShownByTheirUrl() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            sharedRuns(SharedStore.configure(database, folder, false));
            SharedStore encrypted = SharedStore.configure(database, folder, true);
            sharedRuns(encrypted);
            try (Jvm console = Jvm.console(folder, encrypted.url())) {
                browser.driver.get(console.readLine());
                browser.click("Workflows")
                        .click("stuck")
                        .shows("charge failure", "--key-file")
                        .lacks("unavailable");
            }
        }
    }

    private void sharedRuns(SharedStore store) throws IOException {
        try (Jvm shop = Jvm.start(folder, Checkout.class.getName())) {
            assertThat(shop.ask("stuck")).isEqualTo("BLOCKED");
        }
        try (Jvm console = Jvm.console(folder, (Object[]) store.arguments())) {
            browser.driver.get(console.readLine());
            browser.shows("Checked when the console started", "Run stuck of Checkout.place is blocked");
            browser.click("Objects").shows("The store has no objects");
            browser.click("Workflows").shows("declined Checkout.place 1 failed", "stuck Checkout.place 1 blocked");
            browser.click("stuck")
                    .shows("reserve result", "charge failure", "password=***#orders' ", " retry Checkout.place stuck")
                    .lacks(SharedStore.PASSWORD);
        }
    }
}
