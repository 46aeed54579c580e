package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Flaky;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The agent reads class files directly from a {@link ClassPathEntry}: a jar or folder of a class loader. */
class ClassPathEntryTest {
    private static final String NAME = "com/acme/Flaky";

    @TempDir
    private Path folder;

    private static byte[] expected() throws Exception {
        try (var in = Flaky.class.getResourceAsStream("Flaky.class")) {
            return in.readAllBytes();
        }
    }

    @Test
    void jarWithASpaceInItsName_isRead() throws Exception {
        ClassPathEntry classPathEntry = ClassPathEntry.at(
                Jars.pack(folder.resolve("some jar.jar"), Flaky.class).toUri().toURL());
        assertThat(classPathEntry.read(NAME)).isEqualTo(expected());
        assertThat(classPathEntry.read("com/acme/Other")).isNull();
    }

    @Test
    void folder_isRead() throws Exception {
        Files.createDirectories(folder.resolve("com/acme"));
        Files.write(folder.resolve(NAME + ".class"), expected());
        ClassPathEntry classPathEntry = ClassPathEntry.at(folder.toUri().toURL());
        assertThat(classPathEntry.read(NAME)).isEqualTo(expected());
        assertThat(classPathEntry.read("com/acme/Other")).isNull();
        assertThat(classPathEntry.read("com")).isNull();
    }

    @Test
    void classesOfAFolder_omitCopiesInOtherDirectories() throws Exception {
        for (String each : new String[] {"", "backup/", "target/classes/"}) {
            Files.createDirectories(folder.resolve(each + "com/acme"));
            Files.write(folder.resolve(each + NAME + ".class"), expected());
        }
        assertThat(ClassPathEntry.at(folder.toFile()).classes("", null, Options.parse("", new Properties())))
                .containsExactly(NAME);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void classesOfAFolder_areFoundThroughLinks_besideAnEndlessTree() throws Exception {
        Path real = Files.createDirectories(folder.resolve("real/com/acme"));
        Files.write(real.resolve("Flaky.class"), expected());
        Path root = Files.createDirectories(folder.resolve("root"));
        Files.createSymbolicLink(root.resolve("com"), real.getParent());
        Path data = Files.createDirectories(root.resolve("data"));
        Files.createSymbolicLink(data.resolve("left"), data);
        Files.createSymbolicLink(data.resolve("right"), data);

        assertThat(ClassPathEntry.at(root.toFile()).classes("", null, Options.parse("", new Properties())))
                .containsExactly(NAME);
    }

    @Test
    void nestedMissingOrDamagedJar_hasNoClasses() throws Exception {
        URL nested =
                URI.create("jar:file:/application.jar!/BOOT-INF/lib/x.jar!/").toURL();
        assertThat(ClassPathEntry.at(nested).read(NAME)).isNull();
        assertThat(ClassPathEntry.at(folder.resolve("missing.jar").toUri().toURL())
                        .read(NAME))
                .isNull();
        Path damaged = Files.writeString(folder.resolve("damaged.jar"), "no jar");
        assertThat(ClassPathEntry.at(damaged.toUri().toURL()).read(NAME)).isNull();
    }
}
