package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.AnyClient;
import com.acme.Client;
import com.acme.Flaky;
import com.acme.Hopeless;
import com.acme.Overridden;
import com.acme.Overriding;
import com.acme.Plain;
import dev.reknit.agent.Program.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The agent weaves applications that have only the annotations on their class path. The method of {@code Flaky} fails
 * twice, so the output "answer after 3" shows that it was woven. Otherwise the application exits with code 1.
 */
class AgentIT {
    @TempDir
    private Path folder;

    private Program plain() throws Exception {
        return Program.java()
                .classPath(Jars.pack(folder.resolve("plain.jar"), Plain.class, Flaky.class), Jars.annotations(folder))
                .option("-Xverify:all");
    }

    @Test
    void annotationsOnly_retries() throws Exception {
        Result result = plain().agent().main(Plain.class).run().ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
        assertThat(result.errors()).doesNotContain("reknit");
    }

    @Test
    void annotationInheritedFromAnotherJar_retries() throws Exception {
        Path client = Jars.pack(folder.resolve("client.jar"), Client.class);
        Path base = Jars.pack(folder.resolve("base.jar"), AnyClient.class);

        Result result = Program.java()
                .classPath(client, base)
                .agent()
                .main(Client.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
        assertThat(result.errors()).doesNotContain("reknit");
    }

    @Test
    void noAgent_failsAtOnce() throws Exception {
        assertThat(plain().main(Plain.class).run().exit()).isEqualTo(1);
    }

    @Test
    void withoutTheAnnotationsJar_retries() throws Exception {
        Path jar = Jars.pack(folder.resolve("plain.jar"), Plain.class, Flaky.class);

        Result result =
                Program.java().agent().classPath(jar).main(Plain.class).run().ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
    }

    @Test
    void renamedJarAndReadOnlyFolder_retries() throws Exception {
        Path renamed = Files.copy(Jars.AGENT, folder.resolve("other name é.jar"));
        Path readOnly = Files.createDirectory(
                folder.resolve("read-only"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));

        Result result = plain().agent(renamed)
                .option("-Djava.io.tmpdir=" + readOnly)
                .in(readOnly)
                .main(Plain.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
        assertThat(readOnly).isEmptyDirectory();
    }

    @Test
    void unknownOption_isReportedAndTheApplicationContinues() throws Exception {
        Result result = plain().agent("colour=blue", "log=loud")
                .option("-Dreknit.agent.size=big")
                .main(Plain.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
        assertThat(result.errors())
                .contains(
                        "code=AGENT_OPTION_INVALID reason=unknown agent option \"colour\"; allowed: log, include, exclude, rules, tracking, report, scan, state")
                .contains("code=AGENT_OPTION_INVALID reason=unknown agent option \"size\"")
                .contains("code=AGENT_OPTION_INVALID reason=agent option log = \"loud\"; allowed: on, debug, off");
    }

    @Test
    void excludedClass_isNotWoven() throws Exception {
        assertThat(plain().agent("exclude=com.acme.F*").main(Plain.class).run().exit())
                .isEqualTo(1);
    }

    @Test
    void includeByProperty_weavesWhatItNames() throws Exception {
        plain().agent()
                .option("-Dreknit.agent.include=org.other.*,com.acme.Flaky")
                .main(Plain.class)
                .run()
                .ok();
    }

    @Test
    void debug_logsToStderr() throws Exception {
        Result result = plain().agent("log=debug").main(Plain.class).run().ok();

        assertThat(result.errors())
                .contains("code=CLASS_WOVEN class=com.acme.Flaky methods=1")
                .contains("code=CALL_RECOVERED method=Flaky.answer() attempts=3");
    }

    @Test
    void report_isWrittenAtExit() throws Exception {
        Path text = folder.resolve("weave.txt");
        Path json = folder.resolve("weave.json");

        plain().agent("report=" + text).main(Plain.class).run().ok();
        plain().agent("report=" + json).main(Plain.class).run().ok();

        assertThat(text).content().contains("com.acme.Flaky").contains("answer()");
        assertThat(json).content().startsWith("{").contains("com.acme.Flaky");
    }

    @Test
    void rejectedMethod_isReportedOnceOnStderr_andTheRestIsWoven() throws Exception {
        Result result = Program.java()
                .agent()
                .classPath(Jars.pack(folder.resolve("hopeless.jar"), Hopeless.class), Jars.annotations(folder))
                .main(Hopeless.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("failed with never\nfailed with never\n");
        assertThat(result.errors())
                .containsOnlyOnce("code=CLASS_REFUSED class=com.acme.Hopeless")
                .contains("a native method has no body to guard")
                .as("one warning for one place")
                .containsOnlyOnce("code=GAVE_UP");
    }

    @Test
    void overrideWithoutItsAnnotation_isRefused() throws Exception {
        Path jar = Jars.pack(folder.resolve("overridden.jar"), Overridden.class, Overriding.class);
        Result result = Program.java()
                .agent()
                .classPath(jar, Jars.annotations(folder))
                .main(Overridden.class)
                .run();

        assertThat(result.out()).isEmpty();
        assertThat(result.errors())
                .contains("Exception in thread", "it is on com.acme.Overridden.run(), which this overrides");
    }

    @Test
    void logOff_printsNothing() throws Exception {
        Result result = Program.java()
                .agent("log=off")
                .classPath(Jars.pack(folder.resolve("hopeless.jar"), Hopeless.class), Jars.annotations(folder))
                .main(Hopeless.class)
                .run()
                .ok();

        assertThat(result.errors()).doesNotContain("reknit", "code=GAVE_UP");
    }
}
