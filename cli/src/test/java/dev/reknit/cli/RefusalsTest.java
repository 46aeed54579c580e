package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import dev.reknit.cli.command.CheckpointCommand;
import dev.reknit.cli.exit.FailureText;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.operator.WorkflowsMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import javax.management.JMX;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The errors of commands that do nothing, and how commands display the strings that they were given. */
class RefusalsTest {
    @Test
    void withJson_errorsAreJson(@TempDir Path folder) {
        assertThat(Shelf.run("show", folder, "--json").err())
                .isEqualTo("{\"error\":\"" + folder.toString().replace("\\", "\\\\")
                        + " is not a store: it is empty.\",\"code\":3}\n");
        assertThat(Shelf.run("list", "--json").err())
                .isEqualTo("{\"error\":\"Missing required parameter: 'FOLDER'\",\"code\":2}\n");
    }

    @Test
    void deniedAccess_asksForReadAccessOnlyUnlessTheCommandWrites() {
        AccessDeniedException denied = new AccessDeniedException("books");
        StoreException failed = new StoreException("Cannot open the store: give it read and write access.", denied);
        assertThat(FailureText.of(denied, false))
                .startsWith("Cannot read books: permission denied. Give user ")
                .endsWith(" read access to it.");
        assertThat(FailureText.of(failed, false)).doesNotContain("write");
        assertThat(FailureText.of(failed, true)).contains("write");
    }

    @Test
    void liveObjects_areNamedByNameAndKey() {
        String north = "com.acme.Inventory \"north\"";
        assertThat(CheckpointCommand.isMeant(north, "Inventory", "north")).isTrue();
        assertThat(CheckpointCommand.isMeant(north, "com.acme.Inventory", null)).isTrue();
        assertThat(CheckpointCommand.isMeant(north, north, null)).isTrue();
        assertThat(CheckpointCommand.isMeant(north, "Inventory", "south")).isFalse();
        assertThat(CheckpointCommand.isMeant(north, "ventory", null)).isFalse();
        assertThat(CheckpointCommand.isMeant("com.acme.Inventory", "Inventory", "north"))
                .isFalse();
    }

    @Test
    void strings_haveTheirDisplayWidth_andControlCharactersAreEscaped() {
        assertThat(Texts.columns("naïve")).isEqualTo(5);
        assertThat(Texts.columns("東京")).isEqualTo(4);
        assertThat(Texts.columns("e\u0301")).isEqualTo(1);
        assertThat(Texts.cut("abcdef", 4)).isEqualTo("abc…");
        assertThat(Texts.plain("a\u001b[2J")).isEqualTo("a\\u001b[2J");
        assertThat(Texts.quoted("\ud83c\udf75\ud83c")).isEqualTo("\"\ud83c\udf75\\ud83c\"");
        assertThat(Texts.argument("it's here"))
                .isEqualTo(OS.WINDOWS.isCurrentOs() ? "\"it's here\"" : "'it'\\''s here'");
    }

    @Test
    void beanWithoutTheOperationOrAttribute_isReportedAsAnotherRelease() throws MalformedObjectNameException {
        WorkflowsMXBean other = JMX.newMXBeanProxy(
                ManagementFactory.getPlatformMBeanServer(),
                new ObjectName(ManagementFactory.RUNTIME_MXBEAN_NAME),
                WorkflowsMXBean.class);

        assertThat(List.of(catchException(other::isPaused), catchException(() -> other.retry("order", "1"))))
                .allSatisfy(each -> assertThat(FailureText.of(each, false)).contains("another release of Reknit"));
    }
}
