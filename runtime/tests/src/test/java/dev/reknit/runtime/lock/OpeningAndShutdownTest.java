package dev.reknit.runtime.lock;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Fallback;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores and locks never silently lose their settings, their location or their exclusiveness. */
@ReknitTest
class OpeningAndShutdownTest {
    @TempDir
    Path folder;

    @Test
    void malformedFileOnTheClassPath_opensNeitherStoresNorLocks(Environment environment) throws IOException {
        Stores stores = Stores.of(environment);
        Reknit.configuration().set("reknit.store.a.onFailure", "MEMORY");
        try (URLClassLoader parent = loaderWith("reknit.locks.user = corp\\ulla");
                URLClassLoader loader = new URLClassLoader(new URL[0], parent)) {
            String[] cause = {"reknit.properties", "line 1"};
            assertThatThrownBy(() -> stores.shared("a", loader)).hasMessageContainingAll(cause);
            assertThatThrownBy(() -> stores.replicated("a", loader)).hasMessageContainingAll(cause);
            assertThatThrownBy(() -> stores.named("a", loader)).hasMessageContainingAll(cause);
            assertThatThrownBy(() -> LeaseRegistry.of(environment).lock("a", loader))
                    .hasMessageContainingAll(cause);
        }
    }

    @Test
    void boundStore_readsShippingSettingsFromTheClassPath() throws IOException {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (URLClassLoader loader = loaderWith("reknit.store.a.ship.to = ${SITE}")) {
            thread.setContextClassLoader(loader);
            assertThatThrownBy(() -> Stores.of(environment).bind("a", store())).hasMessageContaining("${SITE}");
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Test
    void applicationsLocations_areHiddenFromATest(Environment environment) throws IOException {
        Path real = Files.createDirectory(folder.resolve("real"));
        String settings = """
                reknit.store.a.folder = REAL/store
                reknit.store.a.encryption = file:REAL/keys
                reknit.store.a.backup.to = REAL/backups
                reknit.store.a.backup.every = 1h
                reknit.store.a.ship.to = REAL/site
                reknit.store.a.onFailure = FAIL
                reknit.store.b.folder = REAL/b
                reknit.store.b.ship.to = REAL/site
                reknit.locks.folder = REAL/locks
                """.replace("REAL", real.toString().replace('\\', '/'));
        Reknit.configuration()
                .set("reknit.store.b.folder", folder.resolve("own").toString());
        Stores stores = Stores.of(environment);
        try (URLClassLoader loader = loaderWith(settings)) {
            stores.named("a", loader);
            stores.named("b", loader);
            LeaseRegistry.of(environment).lock("a", loader);

            assertThat(stores.settings("a", loader).textOfPart("backup.to")).isEmpty();
            assertThat(stores.settings("a", loader).text("onFailure", "")).isEqualTo("FAIL");
            assertThat(LeaseRegistry.of(environment).isInMemory()).isTrue();
        }
        Reknit.shutdown();

        assertThat(real).isEmptyDirectory();
        assertThat(folder.resolve("own")).isNotEmptyDirectory();
    }

    @Test
    void misspeltLockSetting_failsTheLeadersCall_insteadOfSkippingIt() {
        Reknit.configuration().set("reknit.locks.foldr", folder.toString());
        Guard job = Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "a"));

        assertThatThrownBy(() -> job.run(() -> {})).hasMessageContaining("Write reknit.locks.folder");
    }

    @Test
    void misspeltLockSetting_isNotHiddenByAFallback() {
        Reknit.configuration().set("reknit.locks.foldr", folder.toString());
        Guard locked = Guard.of("send", fallback(), policy(Locked.class).with(Locked::value, "a"));
        Guard job = Guard.of("clean", fallback(), policy(LeaderOnly.class).with(LeaderOnly::value, "a"));

        assertThatThrownBy(() -> locked.call(() -> "sent")).hasMessageContaining("Write reknit.locks.folder");
        assertThatThrownBy(() -> job.call(() -> "cleaned")).hasMessageContaining("Write reknit.locks.folder");
    }

    /** The environment of a test always has locks, so the body itself asks for the default location. */
    @Test
    void missingLockStore_isNeitherRetriedNorHiddenByAFallback(Environment environment) {
        DefaultLocation location = new DefaultLocation(environment);
        AtomicInteger attempts = new AtomicInteger();
        Guard guard = Guard.of("send", fallback(), policy(Retry.class));
        Guard.Body<String, RuntimeException> body = () -> {
            attempts.incrementAndGet();
            return "locked in " + location.open(Map.of(), Map.of(), null);
        };

        assertThatThrownBy(() -> guard.call(body)).isInstanceOf(RefusedCallException.class);
        assertThat(attempts).hasValue(1);
    }

    private static PolicySettings<Fallback> fallback() {
        return policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> "other");
    }

    @Test
    void boundStore_isNotReplacedByAFolderAfterShutdown(Environment environment) {
        Stores stores = Stores.of(environment);
        stores.bind("a", store());
        Reknit.shutdown();
        Reknit.shutdown();

        assertThatThrownBy(() -> stores.named("a")).hasMessageContaining("Bind it again");
        stores.bind("a", store());
        assertThat(stores.open()).containsEntry("a", stores.named("a"));
    }

    @Test
    void suppliedLockStore_isNotReplacedAfterShutdown(Environment environment) {
        LeaseRegistry registry = LeaseRegistry.of(environment);
        registry.use(new MemoryLeaseStore(SystemTime.INSTANCE));
        Reknit.shutdown();

        assertThatThrownBy(() -> registry.lock("a", null)).hasMessageContaining("LeaseRegistry.use");
        registry.use(new MemoryLeaseStore(SystemTime.INSTANCE));
        NamedLock lock = registry.lock("a", null);
        NamedLock.Request request = lock.request(0, failure -> failure, () -> false);
        lock.enqueue(request);
        lock.serveNext();
        assertThat(request.isDone()).isTrue();
    }

    @Test
    void runningCall_keepsItsLockDuringShutdown() {
        assertHeldUntilTheCallEnds(
                "lock a", Guard.of("send", policy(Locked.class).with(Locked::value, "a")));
    }

    @Test
    void runningCall_keepsItsLeadershipDuringShutdown() {
        assertHeldUntilTheCallEnds(
                "leader a", Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "a")));
    }

    private void assertHeldUntilTheCallEnds(String lease, Guard guard) {
        Reknit.configuration().set("reknit.locks.folder", folder.toString());
        FolderLeaseStore rival = new FolderLeaseStore(folder);
        long[] during = {-1};
        guard.run(() -> {
            Reknit.shutdown();
            during[0] = rival.take(lease).token();
        });
        long after = rival.take(lease).token();
        rival.release(lease, after);

        assertThat(during[0]).isZero();
        assertThat(after).isPositive();
    }

    private URLClassLoader loaderWith(String properties) throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), properties);
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    }

    private static Store store() {
        return FolderStore.open(new SimulatedDisk().open(), FolderStoreSettings.DEFAULTS);
    }
}
