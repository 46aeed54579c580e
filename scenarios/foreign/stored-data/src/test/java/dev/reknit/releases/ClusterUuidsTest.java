package dev.reknit.releases;

import static dev.reknit.releases.Uuids.isPredictable;
import static org.assertj.core.api.Assertions.assertThat;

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

/** A new cluster generates strong (unpredictable) UUIDs. {@link StoredDataTest} has the clusters of releases. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class ClusterUuidsTest {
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
        restart("a", "b", "c");
        assertThat(isPredictable(logIn("b"))).isFalse();
        members.remove("c").close();
        restart("a", "b");
        assertThat(isPredictable(logIn("a"))).isFalse();
    }

    /** Makes a call on one member, and checks that all computed the same result. */
    private String logIn(String member) throws IOException {
        String inputs = members.get(member).run("login ann");
        for (Application each : members.values()) {
            assertThat(each.run("sessions")).contains(inputs);
        }
        return inputs;
    }

    private void restart(String... names) throws IOException {
        Stream.of(names).filter(members::containsKey).map(members::get).forEach(Application::close);
        for (String name : names) {
            members.put(name, new Application(Release.THIS_BUILD, folder, Setup.member(name, ports)));
            members.get(name).send("sessions");
        }
        for (String name : names) {
            members.get(name).receive();
        }
    }
}
