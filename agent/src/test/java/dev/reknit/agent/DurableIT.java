package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Diary;
import com.acme.EarlyAgent;
import com.acme.Shelf;
import com.acme.Shopper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable objects under the agent, in real processes. */
class DurableIT {
    @TempDir
    private Path folder;

    private Program shelf() throws Exception {
        return Program.java()
                .classPath(
                        Jars.pack(
                                folder.resolve("shelf.jar"),
                                Shelf.class,
                                Class.forName("com.acme.Item"),
                                Class.forName("com.acme.LaterItem")),
                        Jars.annotations(folder))
                .option("-Xverify:all", "-Dreknit.store.default.folder=" + folder.resolve("store"))
                .main(Shelf.class);
    }

    @Test
    void subclassThatIsFirstUsedByRecovery_isInstantiated() throws Exception {
        String written = shelf().agent().argument("put").run().ok().out();
        assertThat(written).isEqualTo("[plain0, later1noted]\n");

        assertThat(shelf().agent().run().ok().out()).isEqualTo(written);
    }

    @Test
    void classThatAnotherAgentHasLoaded_failsItsConstruction() throws Exception {
        Path early = Jars.pack(folder.resolve("early.jar"), EarlyAgent.class);
        Program.Result result = shelf().option("-javaagent:" + early + "=" + Shelf.class.getName())
                .agent()
                .argument("put")
                .run();

        assertThat(result.exit()).isNotZero();
        assertThat(result.errors())
                .contains("com.acme.Shelf was not constructed, since its state would not be recovered")
                .contains("not possible in a loaded class: its objects would need members that it does not have; start"
                        + " the program with -javaagent, before other agents, or weave it at build time");
        assertThat(folder.resolve("store")).doesNotExist();

        String other = "-javaagent:" + early + "=" + Shelf.class.getName();
        assertThat(shelf().agent().option(other).argument("put").run().ok().out())
                .isEqualTo("[plain0, later1noted]\n");
        assertThat(shelf().agent().option(other).run().ok().out()).isEqualTo("[plain0, later1noted]\n");
    }

    @Test
    void withoutTracking_constructionFailsWithTheReason() throws Exception {
        Program.Result result = shelf().agent("tracking=false").argument("put").run();

        assertThat(result.exit()).isNotZero();
        assertThat(result.errors())
                .contains("objects of the class cannot be saved, because tracking is switched off, and saving"
                        + " depends on it; switch it on")
                .contains("com.acme.Shelf was not constructed, since its state would not be recovered");
        assertThat(folder.resolve("store")).doesNotExist();
    }

    @Test
    void durableClassNestedInTheMainClass_isRecovered() throws Exception {
        for (String expected : new String[] {"[page0]\n", "[page0, page1]\n"}) {
            Program.Result result = Program.java()
                    .classPath(
                            Jars.pack(folder.resolve("diary.jar"), Diary.class, Class.forName("com.acme.Diary$Pages")),
                            Jars.annotations(folder))
                    .option("-Xverify:all", "-Dreknit.store.default.folder=" + folder.resolve("store"))
                    .main(Diary.class)
                    .agent()
                    .run()
                    .ok();
            assertThat(result.out()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partThatLoadsBeforeItsOwner_isSaved(boolean inJars) throws Exception {
        List<Path> classPath = new ArrayList<>(List.of(Jars.annotations(folder)));
        for (String each : List.of("Shopper", "Item", "Shelf", "LaterItem")) {
            Path place = folder.resolve(inJars ? each + ".jar" : each);
            if (inJars) {
                Jars.pack(place, Class.forName("com.acme." + each));
            } else {
                Path file = Path.of("com", "acme", each + ".class");
                Files.createDirectories(place.resolve(file).getParent());
                Files.copy(Jars.of(Shelf.class).resolve(file), place.resolve(file));
            }
            classPath.add(place);
        }
        Program shopper = Program.java()
                .agent()
                .classPath(classPath.toArray(Path[]::new))
                .option("-Dreknit.store.default.folder=" + folder.resolve("store"))
                .main(Shopper.class);
        assertThat(shopper.run().errors()).contains("Shelf was not constructed", "state=com.acme.*");

        shopper = shopper.option("-Dreknit.agent.state=com.acme.*");

        assertThat(shopper.run().ok().out()).isEqualTo("[early0]\n");
        assertThat(shopper.run().ok().out()).isEqualTo("[early0, early0]\n");
    }
}
