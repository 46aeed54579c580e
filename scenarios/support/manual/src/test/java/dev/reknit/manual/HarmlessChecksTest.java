package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.SavedStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A check neither fails an unchanged program, nor hides a warning of a later recovery. */
@Tag("integration")
class HarmlessChecksTest {
    private static final String SOURCE = """
            record User(int id) { }
            class Cache<V> {
                final Map<String, V> all = new HashMap<>();
                [[|int limit; Cache() { this(10); } Cache(int limit) { this.limit = limit; }]]
                @SuppressWarnings("unchecked") void miss(String key) { all.put(key, (V) Boolean.FALSE); }
            }
            @Checkpointed class Users {
                Cache<User> cache = new Cache<>();
                @Journaled void miss() { cache.miss("ann"); }
                static void use() { new Users().miss(); }
            }
            """;

    @TempDir
    Path folder;

    @Test
    void markerAmongTheValuesOfAGenericClass_passes() throws Exception {
        Path store = folder.resolve("store");
        try (RunningBuild build = new RunningBuild(RunningBuild.version(folder, SOURCE, 1), store)) {
            build.call("Users", "use");

            assertThat(SavedStore.in(store).assertRecoverableBy(build.classes("Users")))
                    .contains("unread:Users.cache");
        }
    }

    @Test
    void recoveryAfterATrial_stillWarnsOfUnsetFields() throws Exception {
        Path store = folder.resolve("store");
        try (RunningBuild old = new RunningBuild(RunningBuild.version(folder, SOURCE, 1), store)) {
            old.call("Users", "use");
        }
        try (RunningBuild next = new RunningBuild(RunningBuild.version(folder, SOURCE, 2), store)) {
            Class<?>[] classes = next.classes("Users");
            assertThat(RunningBuild.report(() -> SavedStore.in(store).assertRecovers(classes)))
                    .contains("unset:Cache.limit");

            next.call("Users", "use");

            assertThat(next.codes).contains("RECOVERY_FIELDS_UNSET");
        }
    }
}
