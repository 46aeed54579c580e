package dev.reknit.builds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A named library is woven in tests and in each kind of jar, also after an edit, an upgrade and its removal. */
class WovenLibraryTest {
    private static final String LIBRARY = "org.apache.commons:commons-collections4";
    private static final String MAP = "org/apache/commons/collections4/map/LRUMap.class";
    private static final String JUNIT = Test.class.getPackage().getImplementationVersion();
    private static final String OLD = "4.1";
    private static final String NEW = "4.5.0";

    private static final String SHOP = """
            package shop;
            import org.apache.commons.collections4.*;
            import org.apache.commons.collections4.map.LRUMap;
            public class Shop {
                private final java.util.Map<String, String> recent = new LRUMap<>(2);
                @dev.reknit.Checkpointed void view(String item) {
                    recent.put(item, "");
                    if (item.equals("gone")) throw new IllegalStateException();
                }
                public static String run() {
                    Shop shop = new Shop();
                    shop.view("tea");
                    shop.view("jam");
                    try { shop.view("gone"); } catch (IllegalStateException undone) {}
                    boolean isWoven = shop.recent instanceof dev.reknit.runtime.state.Tracked;
                    return %s + " of " + shop.recent.size() + ", woven " + isWoven;
                }
                public static void main(String[] arguments) { System.out.println(run()); }
            }""";

    private static final String OLD_CALL = "IterableUtils.get(shop.recent.keySet(), 0)";

    /** The older version has the class, but not the method. */
    private static final String NEW_CALL = "IterableUtils.first(shop.recent.keySet())";

    private static final String TEST = """
            package shop;
            import static org.junit.jupiter.api.Assertions.assertEquals;
            class ShopTest {
                @org.junit.jupiter.api.Test void isWoven() { assertEquals("tea of 2, woven true", Shop.run()); }
            }""";

    private static final String POM = """
            <project><modelVersion>4.0.0</modelVersion>
            <groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
            <properties><maven.compiler.release>25</maven.compiler.release>%3$s</properties>
            <dependencies>
                <dependency><groupId>dev.reknit</groupId><artifactId>reknit-runtime</artifactId><version>%1$s</version></dependency>
                <dependency><groupId>org.apache.commons</groupId><artifactId>commons-collections4</artifactId><version>%2$s</version></dependency>
                <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>%5$s</version><scope>test</scope></dependency>
            </dependencies>
            <build><plugins>
                <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
                <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
                <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
                <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
                <plugin>
                    <groupId>dev.reknit</groupId><artifactId>reknit-maven-plugin</artifactId><version>%1$s</version>
                    <extensions>true</extensions>
                </plugin>
                <plugin>
                    <artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
                    <executions><execution><goals><goal>shade</goal></goals></execution></executions>
                    <configuration>
                        <shadedArtifactAttached>true</shadedArtifactAttached>
                        <transformers><transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                            <mainClass>shop.Shop</mainClass>
                        </transformer></transformers>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId><version>%4$s</version>
                    <executions><execution><goals><goal>repackage</goal></goals></execution></executions>
                    <configuration><classifier>boot</classifier><mainClass>shop.Shop</mainClass></configuration>
                </plugin>
            </plugins></build></project>
            """;

    private static final String GRADLE = """
            plugins { id 'application'; id 'dev.reknit' }
            dependencies {
                implementation 'dev.reknit:reknit-runtime:%s', '%s:%s'
                testImplementation 'org.junit.jupiter:junit-jupiter:%s', 'org.junit.platform:junit-platform-launcher:%<s'
            }
            test { useJUnitPlatform() }
            application { mainClass = 'shop.Shop' }
            %s
            """;

    @TempDir
    private Path project;

    @Test
    void maven() throws Exception {
        String line = "<reknit.libraries>" + LIBRARY + "</reknit.libraries>";
        try (Sandbox sandbox = new Sandbox()) {
            writeMaven(OLD, OLD_CALL, line);
            sandbox.maven(project, "package").success();
            assertJarsPrint("tea of 2, woven true");

            writeMaven(OLD, OLD_CALL + ".toUpperCase().toLowerCase()", line);
            sandbox.maven(project, "test").success();

            writeMaven(NEW, NEW_CALL, line);
            sandbox.maven(project, "package").success();
            assertJarsPrint("tea of 2, woven true");

            writeMaven(NEW, NEW_CALL, "");
            sandbox.maven(project, "package -DskipTests").success();
            assertJarsPrint("tea of 2, woven false");
            assertThat(project.resolve("target/classes/org")).doesNotExist();
        }
        Path staged =
                Sandbox.STAGED.resolve("org/apache/commons/commons-collections4/4.5.0/commons-collections4-4.5.0.jar");
        assertThat(staged).hasSameBinaryContentAs(Sandbox.LOCAL.resolve(Sandbox.STAGED.relativize(staged)));
    }

    @Test
    void gradle() throws Exception {
        String line = "reknit { libraries.add('" + LIBRARY + "') }";
        Sandbox.settings(project, "");
        try (Sandbox sandbox = new Sandbox()) {
            writeGradle(OLD, OLD_CALL, line);
            assertThat(sandbox.gradle(project, "test run jar").success()).contains("tea of 2, woven true");
            assertThat(hasMap("build/libs/shop.jar")).isTrue();
            assertThat(sandbox.gradle(project, "test run jar").success())
                    .contains("woven true", ":weaveClasses UP-TO-DATE", "Reusing configuration cache");

            writeGradle(NEW, NEW_CALL, line);
            assertThat(sandbox.gradle(project, "test run").success()).contains("tea of 2, woven true");

            writeGradle(NEW, NEW_CALL, "");
            assertThat(sandbox.gradle(project, "run jar").success()).contains("tea of 2, woven false");
            assertThat(hasMap("build/libs/shop.jar")).isFalse();
        }
    }

    private void writeMaven(String version, String call, String setting) throws IOException {
        Sandbox.write(
                project.resolve("pom.xml"),
                POM.formatted(Sandbox.VERSION, version, setting, System.getProperty("builds.springBoot"), JUNIT));
        writeSources(call);
    }

    private void writeGradle(String version, String call, String setting) throws IOException {
        Sandbox.write(
                project.resolve("build.gradle"), GRADLE.formatted(Sandbox.VERSION, LIBRARY, version, JUNIT, setting));
        writeSources(call);
    }

    private void writeSources(String call) throws IOException {
        Sandbox.write(project.resolve("src/main/java/shop/Shop.java"), SHOP.formatted(call));
        Sandbox.write(project.resolve("src/test/java/shop/ShopTest.java"), TEST);
    }

    private boolean hasMap(String jar) throws IOException {
        try (JarFile file = new JarFile(project.resolve(jar).toFile())) {
            return file.getEntry(MAP) != null;
        }
    }

    private void assertJarsPrint(String expected) throws IOException, InterruptedException {
        Path output = project.resolve("output.txt");
        for (String each : List.of("target/shop-1-shaded.jar", "target/shop-1-boot.jar")) {
            Process process = ChildJvm.java()
                    .command(List.of("-jar", project.resolve(each).toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            } finally {
                process.destroyForcibly();
            }
            assertThat(Files.readString(output)).as(each).contains(expected);
        }
    }
}
