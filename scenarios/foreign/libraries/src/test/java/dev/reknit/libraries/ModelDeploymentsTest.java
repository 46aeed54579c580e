package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.libraries.Program.Way;
import dev.reknit.weaver.project.ImageMetadata;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.WeaveOptions;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Subclasses of collections and declared constants in a named module, and with the metadata of a native image. */
@Tag("integration")
class ModelDeploymentsTest {
    private static final String APPLICATION = """
            @Checkpointed public class Desk {
                static class Tasks extends LinkedHashSet<Runnable> {
                    int added;
                    public boolean add(Runnable task) { added++; return super.add(task); }
                }
                final List<Tasks> days = new ArrayList<>();
                @Journaled void plan() { days.add(new Tasks()); days.get(0).add(Chores.SWEEP); }
                public static void main(String[] arguments) {
                    Desk desk = new Desk();
                    desk.plan();
                    System.out.print(desk.days.get(0).size() + " of " + desk.days.get(0).added);
                    Runtime.getRuntime().halt(0);
                }
            }
            class Chores { static final Runnable SWEEP = () -> {}; }""";

    /** One class of each module of the runtime. */
    private static final List<String> MODULES = List.of(
            "dev.reknit.Retry",
            "dev.reknit.runtime.Guard",
            "dev.reknit.runtime.state.UndoLog",
            "dev.reknit.runtime.store.Stores",
            "dev.reknit.runtime.backup.BackedUpFactory",
            "dev.reknit.runtime.shipping.ShippingDecorator",
            "dev.reknit.runtime.durable.Outbox",
            "com.github.benmanes.caffeine.cache.Cache",
            "org.slf4j.Logger");

    @TempDir
    Path folder;

    private final List<Path> runtime = new ArrayList<>();

    @BeforeEach
    void build() throws Exception {
        new DeclaringProgram(Way.BUILD, folder).build(APPLICATION, List.of("reknit/constants = com.acme.Chores"));
        for (String each : MODULES) {
            Class<?> type = Class.forName(each, false, getClass().getClassLoader());
            runtime.add(Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI()));
        }
    }

    private Path classes() {
        return folder.resolve("classes");
    }

    private String path() {
        return classes()
                + File.pathSeparator
                + runtime.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private String run(ChildJvm jvm) throws Exception {
        Process process = jvm.main("com.acme.Desk", List.of())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void namedModule_thatOpensItsPackage_isRecovered() throws Exception {
        Path descriptor = Files.writeString(
                Files.createDirectory(folder.resolve("module")).resolve("module-info.java"),
                "module desk { requires dev.reknit.durable; opens com.acme to dev.reknit.durable; }");
        String[] arguments = {
            "-nowarn",
            "-p",
            path().substring(path().indexOf(File.pathSeparator) + 1),
            "-d",
            classes().toString(),
            descriptor.toString()
        };
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
                .isZero();
        ChildJvm jvm = ChildJvm.java()
                .classPath(folder.resolve("module").toString())
                .options("--module-path=" + path(), "--add-modules=desk");

        assertThat(run(jvm)).endsWith("1 of 1");
        assertThat(run(jvm)).endsWith("1 of 2");
    }

    @Test
    void metadata_hasTheCollection_andTheFieldsOfTheConstants() throws Exception {
        Map<String, byte[]> woven = new TreeMap<>();
        for (Path each : Program.files(classes().resolve("com"))) {
            woven.put("com/acme/" + each.getFileName(), Files.readAllBytes(each));
        }
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        Map<String, byte[]> files =
                ImageMetadata.generate(woven, new ProjectInputs(folder, classes(), runtime, List.of(), true, options));
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Files.createDirectories(classes().resolve(each.getKey()).getParent());
            Files.write(classes().resolve(each.getKey()), each.getValue());
        }
        Path metadata = classes().resolve("META-INF/native-image/dev.reknit/application");
        ChildJvm jvm = ChildJvm.java().classPath(path()).options("-Dorg.graalvm.nativeimage.imagecode=runtime");

        assertThat(metadata.resolve("serialization-config.json")).content().contains("Desk$Tasks");
        assertThat(metadata.resolve("reflect-config.json")).content().containsPattern("Chores.*allDeclaredFields");
        assertThat(run(jvm)).endsWith("1 of 1");
        assertThat(run(jvm)).endsWith("1 of 2");
    }
}
