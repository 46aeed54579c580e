package dev.reknit.builds;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After random edits of a project with two modules, an incremental Maven build equals the build of a fresh copy. */
class MavenTest {
    private static final String COORDINATES = "<groupId>shop</groupId><artifactId>%s</artifactId><version>1</version>";

    private static final String PARENT = """
            <packaging>pom</packaging>
            <modules><module>lib</module><module>app</module></modules>
            <properties><maven.compiler.release>25</maven.compiler.release></properties>
            <dependencies><dependency>
                <groupId>dev.reknit</groupId><artifactId>reknit-runtime</artifactId><version>%1$s</version>
            </dependency></dependencies>
            <build><plugins>
                <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
                <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
                <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
                <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
                <plugin>
                    <groupId>dev.reknit</groupId><artifactId>reknit-maven-plugin</artifactId><version>%1$s</version>
                    <configuration><excludes><exclude>%2$s</exclude></excludes></configuration>
                    <executions><execution>
                        <goals><goal>weave</goal><goal>weave-tests</goal></goals>
                    </execution></executions>
                </plugin>
            </plugins></build>
            """;

    /** By default, the compiler plugin recompiles a whole module. The other mode compiles only changed sources. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void randomEdits_incrementalBuildsEqualCleanOnes(boolean wholeModules, @TempDir Path folder) throws Exception {
        try (Sandbox sandbox = new Sandbox()) {
            RandomEdits.Tool maven = (project, exclude, clean) -> {
                writePoms(project, exclude);
                if (!wholeModules
                        && !Files.exists(project.resolve("app/src/main/java/app/Gift.java"))
                        && Files.deleteIfExists(project.resolve("app/target/classes/app/Gift.class"))) {
                    // In this mode, Maven itself does not notice a deleted source.
                    Files.delete(project.resolve("app/target/app-1.jar"));
                }
                return sandbox.maven(
                        project, "package -DskipTests -Dmaven.compiler.useIncrementalCompilation=" + wholeModules);
            };
            new RandomEdits()
                    .check(folder, maven, "app/target/app-1.jar", "app/target/test-classes", "app/target/reknit");
        }
    }

    private static void writePoms(Path project, String exclude) throws IOException {
        String parent = "<parent>" + COORDINATES.formatted("parent") + "</parent>";
        pom(project, "parent", PARENT.formatted(Sandbox.VERSION, exclude));
        pom(project.resolve("lib"), "lib", parent);
        pom(
                project.resolve("app"),
                "app",
                parent + "<dependencies><dependency>" + COORDINATES.formatted("lib") + "</dependency></dependencies>");
    }

    private static void pom(Path module, String name, String body) throws IOException {
        Sandbox.write(
                module.resolve("pom.xml"),
                "<project><modelVersion>4.0.0</modelVersion>" + COORDINATES.formatted(name) + body + "</project>");
    }
}
