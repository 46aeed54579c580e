package dev.reknit.releases;

import static dev.reknit.releases.Uuids.isPredictable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A cluster generates strong (unpredictable) UUIDs as soon as all of its members can, and never goes back. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class ClusterUuidsTest {
    /** Names a class path with the jars of release 3702339 and its {@code woven.jar}. */
    private static final String RELEASED = "releasedClassPath";

    private final Map<String, Application> members = new HashMap<>();
    private final List<Integer> ports = Setup.freePorts();

    @TempDir
    Path folder;

    ClusterUuidsTest() throws IOException {}

    @AfterEach
    void killAll() {
        members.values().forEach(Application::close);
    }

    @Test
    void uuidOfRelease3702339_isRecognizedAsPredictable() {
        assertThat(isPredictable("9ef215e6-03e1-43eb-91d9-e5ecc923768c")).isTrue();
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void newCluster_isStrongFromItsFirstCallAndAfterARestartWithoutOneMember() throws IOException {
        restart(Release.THIS_BUILD, "a", "b", "c");
        assertThat(isPredictable(logIn("b"))).isFalse();
        members.remove("c").close();
        restart(Release.THIS_BUILD, "a", "b");
        assertThat(isPredictable(logIn("a"))).isFalse();
    }

    @Test
    @EnabledIfSystemProperty(named = RELEASED, matches = ".+")
    void rollingUpgrade_switchesAfterTheLastMember() throws IOException {
        String released = System.getProperty(RELEASED);
        restart(released, "a", "b", "c");
        assertThat(isPredictable(logIn("a"))).isTrue();
        restart(Release.THIS_BUILD, "a");
        assertThat(isPredictable(logIn("a"))).isTrue();
        restart(Release.THIS_BUILD, "b");
        members.get("a").run("lead a", "count 60");
        assertThat(isPredictable(logIn("c"))).isTrue();

        // An old member that has lost its folder catches up from a new leader.
        members.remove("c").close();
        Freeze.delete(folder.resolve("reknit-store/replica-c"));
        assertThat(isPredictable(logIn("b"))).isTrue();
        restart(released, "c");
        assertThat(isPredictable(logIn("a"))).isTrue();

        restart(Release.THIS_BUILD, "c");
        for (int left = 2_000; isPredictable(logIn("c")); left--) {
            assertThat(left).isPositive();
        }
        assertThatThrownBy(() -> restart(released, "c"))
                .hasMessageFindingMatch("entry of kind 11|snapshot is of version 6");
        members.remove("c").close();
        assertThat(isPredictable(logIn("b"))).isFalse();
    }

    /** Makes a call on one member, and checks that all computed the same result. */
    private String logIn(String member) throws IOException {
        String inputs = members.get(member).run("login ann");
        for (Application each : members.values()) {
            assertThat(each.run("sessions")).contains(inputs);
        }
        return inputs;
    }

    private void restart(String classPath, String... names) throws IOException {
        Stream.of(names).filter(members::containsKey).map(members::get).forEach(Application::close);
        for (String name : names) {
            members.put(name, new Application(classPath, folder, Setup.member(name, ports)));
            members.get(name).send("sessions");
        }
        for (String name : names) {
            members.get(name).receive();
        }
    }
}
