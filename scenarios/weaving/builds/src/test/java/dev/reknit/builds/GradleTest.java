package dev.reknit.builds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.project.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every build uses the configuration cache and the build cache, unless it turns them off. */
class GradleTest {
    private static Sandbox sandbox;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        sandbox = new Sandbox();
    }

    @AfterAll
    static void stop() throws Exception {
        sandbox.close();
    }

    private Path copy(String fixture, Path project, String settings) throws IOException {
        for (Map.Entry<String, Path> each :
                FileTrees.list(Path.of("src/it", fixture)).entrySet()) {
            Sandbox.write(
                    project.resolve(each.getKey()),
                    Files.readString(each.getValue()).replace("@version@", Sandbox.VERSION));
        }
        Sandbox.settings(project, settings);
        return project;
    }

    private Path copy(String fixture) throws IOException {
        return copy(fixture, folder.resolve(fixture), "");
    }

    private static void edit(Path file, String from, String to) throws IOException {
        assertThat(file).content().contains(from);
        Sandbox.write(file, Files.readString(file).replace(from, to));
    }

    @Test
    void randomEdits_incrementalBuildsEqualCleanOnes() throws Exception {
        RandomEdits.Tool gradle = (project, exclude, clean) -> sandbox.gradle(
                copy("modules", project, "include 'lib', 'app'"),
                ":app:jar :app:testClasses --warning-mode=fail -Pexclude=" + exclude
                        + (clean ? " --no-build-cache --no-configuration-cache" : ""));
        new RandomEdits()
                .check(
                        folder,
                        gradle,
                        "app/build/libs/app.jar",
                        "app/build/classes/reknit/test",
                        "app/build/reports/reknit");
    }

    @Test
    void durableStateOfANamedModule_survivesEditsAndCaches() throws Exception {
        Path project = copy("shop");
        assertThat(sandbox.gradle(project, "run").success()).contains("count 1");
        assertThat(sandbox.gradle(project, "run").success())
                .contains("count 2", ":weaveClasses UP-TO-DATE", "Reusing configuration cache");

        edit(project.resolve("src/main/java/shop/Item.java"), "+= 1", "+= 10");
        assertThat(sandbox.gradle(project, "run").success()).contains("count 12");

        Path elsewhere = copy("shop", folder.resolve("elsewhere"), "");
        assertThat(sandbox.gradle(elsewhere, "reknitReport").success())
                .contains(":weaveClasses FROM-CACHE", "shop.Shop", "Journaled");
    }

    @Test
    void classesOfAnotherProject_areSaved_andTrackedIfItIsState() throws Exception {
        Path project = copy("domain-module", folder.resolve("domain-module"), "include 'domain', 'app'");
        assertThat(sandbox.gradle(project, ":app:run").success()).contains("payments 1, woven false");

        edit(project.resolve("domain/build.gradle"), "state = false", "state = true");
        assertThat(sandbox.gradle(project, ":app:run").success()).contains("payments 2, woven true");
    }

    @Test
    void problems_areShownAndFailTheBuildAsConfigured() throws Exception {
        Path project = copy("shop");
        Path rules = project.resolve("extra.rules");
        Sandbox.write(rules, "execution(* shop.Missing.*(..)) => Retry");
        assertThat(sandbox.gradle(project, "classes").success()).contains("warning: extra.rules:1");
        assertThat(sandbox.gradle(project, "classes -Preknit.failOnWarning").failure())
                .contains("error: extra.rules:1", "with failOnWarning");
        assertThat(sandbox.gradle(project, "classes -Preknit.skip=yes").failure())
                .contains("reknit.skip is \"yes\"");

        Sandbox.write(rules, "execution(* *(..)) => Rety");
        assertThat(sandbox.gradle(project, "classes").failure()).contains("error: extra.rules:1");
        sandbox.gradle(project, "classes -Preknit.skip").success();
        assertThat(project.resolve("build/classes/reknit/main/shop/Shop.class"))
                .hasSameBinaryContentAs(project.resolve("build/classes/java/main/shop/Shop.class"));

        edit(project.resolve("build.gradle"), "reknit-runtime", "reknit-annotations");
        assertThat(sandbox.gradle(project, "classes -Preknit.failOnError=false").failure())
                .contains("warning: extra.rules:1", "implementation(\"dev.reknit:reknit-runtime:" + Sandbox.VERSION);
    }

    @Test
    void runtimeDependencyOnADependentProject_buildsWithTheCompileClassPath() throws Exception {
        Path project = copy("shop", folder.resolve("shop"), "include 'addon'");
        Sandbox.write(
                project.resolve("addon/build.gradle"),
                "plugins { id 'java' }; dependencies { compileOnly project(':') }");
        edit(project.resolve("build.gradle"), "reknit {", """
                dependencies { runtimeOnly project(':addon') }
                tasks.weaveClasses { classpath.setFrom(configurations.compileClasspath) }
                reknit {""");
        assertThat(sandbox.gradle(project, "run").success()).contains("count 1");
    }

    @Test
    void kotlin_isWovenWithJavaAndInTests() throws Exception {
        Path project = copy("kotlin");
        String tasks = "test run runJar runAssociated runEarlyPath";
        assertThat(sandbox.gradle(project, tasks).success()).contains("count 4", "retries PASSED");
        edit(project.resolve("src/main/java/Item.java"), "+= 1", "+= 10");
        assertThat(sandbox.gradle(project, tasks).success())
                .contains("count 44", "retries PASSED", "Reusing configuration cache");
    }

    @Test
    void groovyAndScala_areWovenAlsoInTests() throws Exception {
        assertThat(sandbox.gradle(copy("languages"), "test").success())
                .contains("GroovyTest > retries PASSED", "ScalaTest > retries PASSED");
    }
}
