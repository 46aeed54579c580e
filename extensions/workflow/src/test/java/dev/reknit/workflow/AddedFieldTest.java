package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** A deployment may add a field to the class of a step's argument. */
class AddedFieldTest extends FolderFixture {
    @Test
    void addedField_replays_butAnotherValueBlocks() throws Exception {
        try (URLClassLoader before = compile("before", "String name");
                URLClassLoader after = compile("after", "String name, int rank")) {
            open("store");
            pay(before, "ann");
            WorkflowSuite.crash(1, true, this::run);
            WorkflowSuite.crash(1, true, () -> script.run("other", 1));
            script.calls.clear();
            open("store");

            pay(after, "ann", 7);
            assertThat(run()).isEqualTo("paid Payee[name=ann]");
            pay(before, "bob");
            assertThatThrownBy(() -> script.run("other", 1)).hasMessageContaining("pay with other arguments");
            assertThat(script.calls).isEmpty();
        }
    }

    private void pay(ClassLoader version, Object... fields) throws Exception {
        Object payee = version.loadClass("Payee").getConstructors()[0].newInstance(fields);
        script.code = () -> script.pay(payee);
    }

    private URLClassLoader compile(String version, String fields) throws Exception {
        Path folder = Files.createDirectory(root.resolve(version));
        Path source = Files.writeString(folder.resolve("Payee.java"), "public record Payee(" + fields + ") {}");
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-cp", folder.toString(), source.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {folder.toUri().toURL()});
    }
}
