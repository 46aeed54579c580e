package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that brings its own copy of Reknit, in a real Tomcat. */
class TomcatTest {
    /** One class from each of the application's jars. */
    private static final String APPLICATION = """
            com.acme.webapp.ShopServlet dev.reknit.Retry dev.reknit.runtime.Gate dev.reknit.runtime.state.UndoLog
            dev.reknit.runtime.store.Stores dev.reknit.runtime.backup.Backup dev.reknit.runtime.shipping.Standby
            dev.reknit.runtime.durable.DurableGate dev.reknit.workflow.Workflows dev.reknit.jdbc.DataSources
            """;

    private static final String SERVER = """
            dev.reknit.toolchain.Redeployments org.apache.catalina.Context jakarta.annotation.Resource org.h2.Driver
            org.assertj.core.api.Assertions
            """;

    @Test
    void tenRedeployments_leaveNoClassLoader(@TempDir Path folder) throws Exception {
        Path lib = Files.createDirectories(folder.resolve("shop/WEB-INF/lib"));
        for (String each : (APPLICATION + "com.github.benmanes.caffeine.cache.Cache").split("\\s+")) {
            Path source = Build.locate(each);
            if (Files.isDirectory(source)) {
                Build.tool("jar", "cf", lib.resolve(each + ".jar"), "-C", source, ".");
            } else {
                Files.copy(source, lib.resolve(each + ".jar"));
            }
        }
        Files.writeString(folder.resolve("reknit.properties"), """
                reknit.store.default.backup.to = backups
                reknit.store.default.backup.every = 1h
                reknit.store.database.type = jdbc
                reknit.store.database.shared = on
                reknit.store.database.url = %s
                """.formatted(Redeployments.DATABASE));
        List<Path> server = new ArrayList<>();
        for (String each : SERVER.split("\\s+")) {
            server.add(Build.locate(each));
        }
        Path heapDump = Path.of("target/redeployments.hprof").toAbsolutePath();
        Files.deleteIfExists(heapDump);
        // Tomcat's scripts open these packages, so that it can report leaks.
        ChildJvm jvm = ChildJvm.java()
                .classPath(Build.join(server))
                .options(
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED")
                .options("-XX:SoftRefLRUPolicyMSPerMB=0", "-Duser.language=en", "-Djava.io.tmpdir=" + folder);

        String log = Build.run(jvm.main(Redeployments.class, heapDump), folder);

        assertThat(log).doesNotContain("created a ThreadLocal");
    }
}
