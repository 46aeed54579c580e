package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Shop;
import dev.reknit.samples.postgres.SkippedTests;
import java.io.File;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/** A headless Chromium that can reach only the loopback interface. Every step waits until the page allows it. */
final class Browser implements AutoCloseable {
    final ChromeDriver driver;

    Browser() {
        ChromeOptions options = new ChromeOptions()
                .setBinary(program("chromium"))
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--hide-scrollbars",
                        "--disable-quic",
                        "--no-first-run",
                        "--no-proxy-server",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-extensions",
                        "--disable-dev-shm-usage",
                        "--remote-debugging-pipe",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                        "--window-size=1280,1000");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise.
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program("chromedriver"))
                        .withTimeout(Duration.ofMinutes(2))
                        .build(),
                options);
    }

    private static File program(String name) {
        Optional<File> found = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> new File(folder, name))
                .filter(File::canExecute)
                .findFirst();
        String message = "The browser tests need " + name + " on the PATH: apt-get install chromium chromium-driver";
        if (found.isEmpty() && !"required".equals(System.getenv("REKNIT_BROWSER"))) {
            SkippedTests.report("Chromium", message);
            Assumptions.abort(message);
        }
        return found.orElseThrow(() -> new AssertionError(message));
    }

    static void eventually(ThrowingRunnable step) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofSeconds(120))
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .untilAsserted(step);
    }

    /** Returns the visible text, with single spaces between its words. */
    String text() {
        return String.valueOf(driver.executeScript("return document.body.innerText"))
                .replaceAll("\\s+", " ");
    }

    Browser shows(String... texts) {
        eventually(() -> assertThat(text()).contains(texts));
        assertThat(driver.getPageSource()).doesNotContain(Shop.SECRET, "<img src=\"x\"", "undefined", "NaN");
        return this;
    }

    Browser matches(String pattern) {
        eventually(() -> assertThat(text()).containsPattern(pattern));
        return this;
    }

    Browser lacks(String text) {
        eventually(() -> assertThat(text()).doesNotContain(text, "Loading"));
        return this;
    }

    /** Activates the first link, button or tree node whose text starts so. */
    Browser click(String text) {
        By control = By.xpath("(//a|//button|//summary)[starts-with(., '" + text + "')]");
        eventually(() -> {
            WebElement found = driver.findElement(control);
            if (found.getDomAttribute("aria-keyshortcuts") != null) {
                found.click();
            } else { // Below the tabs, live data could move it away from under the pointer.
                found.sendKeys(Keys.ENTER);
            }
        });
        return this;
    }

    /** Opens the page of a run of {@code Stuck}. */
    Browser openRun(String key) {
        driver.executeScript(
                "location.hash = arguments[0]",
                "workflows?name=order&key=" + URLEncoder.encode(key, StandardCharsets.UTF_8));
        return shows("order " + key.replace('\t', ' ') + " All runs");
    }

    /** Opens the page of a run, and returns its activity once that matches. */
    String activity(String key, String pattern) {
        openRun(key);
        eventually(() -> assertThat(activity()).as(key).matches(pattern));
        return activity();
    }

    /** Returns the activity on the page of a run. The due time is cut to its century. */
    String activity() {
        String script = "return document.querySelector('.card > p.note')?.innerText";
        return String.valueOf(driver.executeScript(script))
                .replaceAll("\\s+", " ")
                .replaceFirst("(· due \\d\\d).*", "$1");
    }

    Browser press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
        return this;
    }

    Browser submit(String field, String text) {
        driver.findElement(By.name(field)).sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text, Keys.ENTER);
        return this;
    }

    /** Presses the button beside a command, counted from 0, and returns the contents of the clipboard. */
    String copy(int command) {
        driver.setPermission("clipboard-read", "granted");
        eventually(() -> {
            List<WebElement> buttons = driver.findElements(By.cssSelector(".command button"));
            assertThat(buttons).hasSizeGreaterThan(command);
            buttons.get(command).sendKeys(Keys.ENTER);
            assertThat(buttons.get(command).getText()).isEqualTo("Copied");
        });
        return String.valueOf(driver.executeAsyncScript("navigator.clipboard.readText().then(arguments[0])"));
    }

    /** Saves a picture in {@code target/screenshots}, with {@code -Dreknit.screenshots=true}. */
    void screenshot(String name) throws IOException {
        if (Boolean.getBoolean("reknit.screenshots")) {
            Path folder = Files.createDirectories(Path.of("target", "screenshots"));
            Files.write(folder.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        }
    }

    /** Returns the script errors, policy violations and missing files since the last call. */
    List<String> errors() {
        return driver.manage().logs().get("browser").getAll().stream()
                .filter(each -> each.getLevel().equals(java.util.logging.Level.SEVERE))
                .map(LogEntry::getMessage)
                .filter(each -> !each.matches("http://127.0.0.1:\\S+/api/\\S+ - Failed to load resource.*"))
                // The browser may fetch the icon again after a click, when the test has already stopped the console.
                .filter(each -> !each.contains("/icon.svg - Failed to load resource: net::"))
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
