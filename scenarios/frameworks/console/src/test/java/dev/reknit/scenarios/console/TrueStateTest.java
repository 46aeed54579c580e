package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Branch;
import com.acme.Payments;
import com.acme.Shop;
import com.acme.boot.SlowStop;
import dev.reknit.cli.Reknit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStore;
import org.jclouds.blobstore.BlobStoreContext;
import org.jclouds.blobstore.TransientApiMetadata;
import org.jclouds.blobstore.options.ListContainerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/** The console shows what it has read, and its absence of problems means that there are none. */
@Timeout(900)
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
class TrueStateTest {
    private static final String HEALTHY = "Nothing is wrong";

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
    void settingsRunsAndAStop_areShownAsTheyAre() throws Exception {
        configure("");
        try (Jvm application = Jvm.start(folder, Payments.class.getName())) {
            application.ask("declined");
            application.ask("later");
            try (Jvm console = Jvm.console(folder, application.process().pid())) {
                browser.driver.get(console.readLine());
                browser.click("Objects").click("(no key)").shows("change(…)");
                browser.click("Workflows");
                Browser.eventually(() -> assertThat(
                                browser.click("Refresh").lacks("Loading").text())
                        .contains("declined pay 1 failed", "until 3 d from now"));
                browser.click("later").matches("due \\d{4}-\\d\\d-\\d\\d \\d\\d:");
                browser.click("Overview").shows(HEALTHY);
                application.ask("call");
                methods();
                rejectedSettings(application);
                bulkRetry(application);

                application.signal("TERM");
                browser.click("Overview").shows("is stopping", "Run Bug-2 of pay is blocked");
                application.close();
                browser.shows("has ended", "Run Bug-2 of pay is blocked");
                browser.click("Run Bug-2").shows("Start the application", "reknit-store retry pay Bug-2");
            }
        }
    }

    private void configure(String more) throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), """
                com.acme.Payments/pay/Retry/delay = 250ms
                com.acme.Payments/pay/Bulkhead/enabled = false
                reknit/defaults/Retry/maxRetries = 9
                """ + more);
    }

    private void methods() throws IOException {
        browser.shows("Payments.at(java.util.Date) awaits a trial call")
                .click("Methods")
                .shows("com.acme.eu.Payments.pay() Retry", "com.acme.Payments.pay() Retry Bulkhead off")
                .shows("Payments.at(java.sql.Date) closed");
        browser.click("com.acme.Payments.pay")
                .shows("delay 250ms reknit.properties:1", "maxRetries 3 code", "enabled false reknit.properties:2")
                .shows("America is down")
                .lacks("Europe")
                .lacks("delayUnit")
                .screenshot("origins");
    }

    private void rejectedSettings(Jvm application) throws IOException {
        configure("com.acme.Payments/pay/Retry/maxRetries = many");
        application.ask("reload");
        browser.click("Overview").shows("The settings of com.acme.Payments.pay() are rejected", "many");
        configure("com.acme.Payments/pya/Retry/maxRetries = 5");
        application.ask("reload");
        browser.shows("The settings of com.acme.Payments/pya/Retry/maxRetries are rejected")
                .lacks("pay() are rejected");
        configure("");
        application.ask("reload");
        browser.lacks("are rejected");
    }

    private void bulkRetry(Jvm application) throws Exception {
        application.ask("Bug-1");
        application.ask("Bug-2");
        browser.shows("2 runs of pay are blocked").click("Workflows").shows("Bug-2");
        browser.driver.findElement(By.name("search")).sendKeys(" bug-1 ");
        browser.driver.findElement(By.cssSelector("option[value=BLOCKED]")).click();
        String command = browser.shows("Bug-1 pay 1 blocked").lacks("Bug-2").copy(0);

        application.ask("Bug-10");
        Browser.eventually(() ->
                assertThat(browser.click("Search").lacks("Loading").text()).contains("Bug-10 pay 1 blocked"));
        browser.click("Bug-10")
                .shows("Caused by: java.io.IOException: the root")
                .screenshot("blocked");
        application.ask("fix");
        assertThat(Jvm.paste(command)).contains("retry 1 run");
        Jvm.paste(browser.copy(0));
        browser.matches("Refresh done");
    }

    @Test
    void overviewOfAStoreInUse_followsItsRuns() throws Exception {
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.other.folder = other");
        try (Jvm application = Jvm.start(folder, Branch.class.getName())) {
            assertThat(application.ask("fine")).isEqualTo("done");
            try (Jvm console = Jvm.console(folder, "reknit-store")) {
                browser.driver.get(console.readLine());
                browser.shows(HEALTHY, "The runs are as of");
                application.ask("bug1");
                application.ask("bug2");
                browser.shows("2 runs of here are blocked").lacks(HEALTHY);
            }
        }
    }

    @Test
    void namesakesOutagesSecretsAndTwoStores_areShownAsTheyAre() throws Exception {
        Path keys = SharedStore.keyFile(folder, 1);
        Files.writeString(folder.resolve("reknit.properties"), """
                reknit.store.default.encryption = file:%s
                reknit.store.default.backup.to = backups
                reknit.store.other.folder = other
                com.acme.Branch/call/CircuitBreaker/requestVolumeThreshold = 999
                """.formatted(keys.getFileName()));
        try (Jvm application = Jvm.start(folder, "-Dcom.acme.Branch/call/Retry/maxRetries=2", Branch.class.getName())) {
            for (String each : List.of("down", "down", "down", "eu", "far", "backup")) {
                application.ask(each);
            }
            try (Jvm console = Jvm.console(folder, application.process().pid(), "--values", "--key-file=" + keys)) {
                browser.driver.get(console.readLine());
                browser.shows("Breaker com.acme.eu.Branch.get(String) is open");
                assertThat(Jvm.paste(browser.copy(0))).contains("com.acme.eu.Branch.get(String) CLOSED");
                browser.click("Methods").shows("'com.acme.Branch.get(String)' open");
                outagesAndOrigins(application);

                browser.click("Workflows").shows("newest first").submit("search", "far");
                browser.click("Search store other").shows("far there 1 done");

                browser.click("Objects").click("@home").shows("setPassword(***)", "password = ***");
                assertThat(Jvm.paste(browser.copy(0))).contains("@home");
                browser.click("Backups").shows("working", "--backup 1");
                Jvm.paste(browser.copy(0));
                Jvm.paste(browser.copy(1).replace("--to restored", "--to " + folder.resolve("restored")));
                application.close();
                String ended = browser.shows("has ended").lacks("working").text();
                String age = ended.replaceFirst(".*?backups (\\S+ \\w+ ago).*", "$1");
                assertThat(age).endsWith(" ago");
                browser.lacks("backups " + age);
            }
        }
    }

    private void outagesAndOrigins(Jvm application) throws IOException {
        for (String each : List.of("down", "down", "up", "down", "down", "up")) {
            application.ask(each);
        }
        browser.click("com.acme.Branch.call").shows("com.acme.Branch.call 2 ", "reknit.properties:4");
        browser.screenshot("long-origins");
        assertThat(browser.driver.executeScript("""
                        const isCut = table => table.scrollWidth > table.clientWidth;
                        const isBroken = origin => origin.innerText.endsWith(':4') && origin.offsetHeight > 25;
                        return [...document.querySelectorAll('.columns .scroll')].some(isCut)
                            || [...document.querySelectorAll('.origin')].some(isBroken);""")).isEqualTo(false);
    }

    @Test
    void springBootApplicationThatIsStopping_showsItsRuns() throws Exception {
        try (Jvm application = Jvm.start(folder, SlowStop.class.getName())) {
            assertThat(application.readLine()).isEqualTo("blocked");
            awaitBeans(application);
            application.signal("TERM");
            assertThat(application.readLine()).isEqualTo("stopping");
            showsRunsOfStopping(application, "stuck order 1 blocked");
        }
    }

    @Test
    void consoleThatAttachesDuringAStop_showsTheRuns() throws Exception {
        try (Jvm application = Jvm.start(folder, Payments.class.getName())) {
            application.ask("Bug-1");
            awaitBeans(application);
            application.signal("TERM");
            showsRunsOfStopping(application, "Bug-1 pay 1 blocked");
        }
    }

    private static void awaitBeans(Jvm application) {
        Browser.eventually(
                () -> Jvm.paste("reknit runs " + application.process().pid() + " list --state=done"));
    }

    private void showsRunsOfStopping(Jvm application, String run) throws IOException {
        try (Jvm console = Jvm.console(folder, application.process().pid())) {
            browser.driver.get(console.readLine());
            browser.shows("is stopping").lacks(HEALTHY).click("Workflows").shows(run);
        }
    }

    @Test
    void encryptedStore_andItsBackupsOnS3_areReadWithTheKey() throws Exception {
        Path keys = SharedStore.keyFile(folder, 1);
        Files.writeString(
                folder.resolve("reknit.properties"), "reknit.store.default.encryption = file:" + keys.getFileName());
        try (Jvm shop = Jvm.start(folder, Shop.class.getName())) {
            shop.ask("buy");
        }
        try (BlobStoreContext memory = ContextBuilder.newBuilder(new TransientApiMetadata())
                .credentials("shop", "right")
                .build(BlobStoreContext.class)) {
            BlobStore blobs = memory.getBlobStore();
            blobs.createContainerInLocation(null, "backups");
            S3Proxy server = S3Proxy.builder()
                    .blobStore(blobs)
                    .endpoint(URI.create("http://127.0.0.1:0"))
                    .awsAuthentication(AuthenticationType.AWS_V4, "shop", "right")
                    .build();
            server.start();
            try {
                Path login = Files.writeString(
                        folder.resolve("login"),
                        "[default]\naws_access_key_id = shop\naws_secret_access_key = right\n");
                String repository = "s3://backups/shop?endpoint=http://127.0.0.1:" + server.getPort()
                        + "&region=us-east-1&credentials=" + login;
                backupsOnS3(repository, "--key-file=" + keys, blobs);
            } finally {
                server.stop();
            }
        }
    }

    private void backupsOnS3(String repository, String key, BlobStore blobs) throws IOException {
        String store = folder.resolve("reknit-store").toString();
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        assertThat(Reknit.run(out, out, "backup", store, "--to", repository, key))
                .as("%s", text)
                .isZero();
        try (Jvm console = Jvm.console(folder, store, "--backups", repository, key)) {
            browser.driver.get(console.readLine());
            browser.shows(HEALTHY).click("Objects").click("ann").shows("cents = 925");
            browser.click("Backups").matches("Last good backup of \\S+ \\S+ \\w+ ago");
        }
        blobs.list("backups", ListContainerOptions.Builder.recursive()).stream()
                .filter(each -> each.getName().contains("pack"))
                .forEach(each -> blobs.removeBlob("backups", each.getName()));
        try (Jvm console = Jvm.console(folder, store, "--backups", repository, key)) {
            browser.driver.get(console.readLine());
            browser.shows("Backup 1 is unreadable").click("Backups").matches("Last good backup of \\S+ none");
        }
        try (Jvm console = Jvm.console(folder, store)) {
            browser.driver.get(console.readLine());
            browser.shows("--key-file").lacks(HEALTHY);
        }
    }
}
