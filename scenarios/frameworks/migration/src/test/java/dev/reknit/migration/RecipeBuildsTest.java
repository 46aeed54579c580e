package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static dev.reknit.migration.Project.SPRING_RETRY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The recipes give each module of a Maven or Gradle build what it needs. */
@Tag("integration")
class RecipeBuildsTest {
    private static final String VERSION = System.getProperty("reknit.test.version");
    private static final String SETTINGS = "src/main/resources/reknit.properties";
    private static final String LIBRARY = "io.github.resilience4j.core.Registry";
    private static final String APPLICATION =
            "@org.springframework.boot.autoconfigure.SpringBootApplication class Application {}";
    private static final String REACTIVE = """
            class Client {
                @io.github.resilience4j.retry.annotation.Retry(name = "a")
                reactor.core.publisher.Mono<String> m() { return null; }
            }""";
    private static final String RETRIED = "class Rates { @org.springframework.retry.annotation.Retryable void m() {} }";

    private static String pom(String content) {
        return "<project>\n  <groupId>a</groupId>\n  <artifactId>b</artifactId>\n  <version>1</version>\n"
                + content.indent(2) + "</project>\n";
    }

    private static String dependencies(String... artifacts) {
        StringBuilder xml = new StringBuilder("<dependencies>\n");
        for (String each : artifacts) {
            String[] parts = each.split(":");
            xml.append("  <dependency>\n");
            String[] names = {"groupId", "artifactId", "version", "scope"};
            for (int i = 0; i < parts.length; i++) {
                xml.append("    <%s>%s</%1$s>\n".formatted(names[i], parts[i]));
            }
            xml.append("  </dependency>\n");
        }
        return xml + "</dependencies>\n";
    }

    private static Map<String, String> migrate(Project project, String... libraries) {
        Map<String, String> changed = new TreeMap<>(project.migrate(libraries));
        changed.keySet().removeIf(each -> each.endsWith(".java"));
        changed.replaceAll((path, text) -> text.replace(VERSION, "V"));
        return changed;
    }

    @Test
    void maven_eachModuleGetsWhatItNeeds() {
        Project project = new Project()
                .pom(
                        "",
                        pom(dependencies(
                                "a:first:1", "io.github.resilience4j:resilience4j-spring-boot3:2", "a:last:1")))
                .classPath(LIBRARY)
                .pom("client", pom(""))
                .java("client", "main", REACTIVE)
                .pom("model", pom(""))
                .java("model", "main", "class Model {}")
                .pom("app", pom(""))
                .java("app", "main", APPLICATION)
                .text("app", SETTINGS, "Retry/delay = 5");

        Map<String, String> changed = migrate(project, RESILIENCE4J);

        assertThat(changed)
                .containsOnlyKeys("pom.xml", "client/pom.xml", "client/" + SETTINGS, "app/pom.xml", "app/" + SETTINGS);
        assertThat(changed.get("pom.xml"))
                .isEqualTo(pom(dependencies("a:first:1", "dev.reknit:reknit-spring-boot-starter:V", "a:last:1")));
        assertThat(changed.get("app/pom.xml"))
                .contains("reknit-spring-boot-starter")
                .doesNotContain("plugin");
        assertThat(changed.get("app/" + SETTINGS)).endsWith("\nreknit/compatibility = resilience4j\n\nRetry/delay = 5");
        assertThat(changed.get("client/pom.xml"))
                .isEqualTo(pom(dependencies("dev.reknit:reknit-spring-boot-starter:V") + """
                        <build>
                          <plugins>
                            <plugin>
                              <groupId>dev.reknit</groupId>
                              <artifactId>reknit-maven-plugin</artifactId>
                              <version>V</version>
                              <executions>
                                <execution>
                                  <goals>
                                    <goal>weave</goal>
                                  </goals>
                                </execution>
                              </executions>
                            </plugin>
                          </plugins>
                        </build>
                        """));
    }

    @Test
    void maven_annotationsOnlyInTests_addATestDependency_andWeaveTests() {
        Project project = new Project()
                .pom("", pom(dependencies("org.springframework.retry:spring-retry:2:test")))
                .java("", "test", RETRIED);

        Map<String, String> changed = migrate(project, SPRING_RETRY);

        assertThat(changed).containsOnlyKeys("pom.xml");
        assertThat(changed.get("pom.xml"))
                .contains(
                        dependencies("dev.reknit:reknit-spring-boot-starter:V:test")
                                .indent(2),
                        "weave-tests");
    }

    @Test
    void maven_bothRecipes_addEverythingOnce() {
        Project project = new Project()
                .pom(
                        "",
                        pom(dependencies(
                                "io.github.resilience4j:resilience4j-all:2",
                                "org.springframework.retry:spring-retry:2")))
                .java("", "main", REACTIVE)
                .java("", "main", RETRIED);

        assertThat(migrate(project, RESILIENCE4J, SPRING_RETRY).get("pom.xml"))
                .containsOnlyOnce("reknit-spring-boot-starter")
                .containsOnlyOnce("reknit-maven-plugin")
                .doesNotContain("resilience4j", "spring-retry");
    }

    @Test
    void moduleThatOnlyImplementsARetriedInterface_isWoven() {
        Project project = new Project()
                .pom("", pom(""))
                .java("", "main", "class Rates implements api.Api { public void m() {} }");

        assertThat(migrate(project, SPRING_RETRY).get("pom.xml")).contains("reknit-maven-plugin");
    }

    @Test
    void springRetry_staysForTheConfigClient() {
        Project project = new Project()
                .pom("", pom(dependencies("org.springframework.retry:spring-retry:2")))
                .classPath("org.springframework.cloud.config.client.ConfigClientProperties")
                .java("", "main", RETRIED);

        assertThat(migrate(project, SPRING_RETRY).get("pom.xml"))
                .contains("spring-retry", "reknit-spring-boot-starter");
    }

    @Test
    void springCloud_keepsItsInterfaces_andGetsNoNewBulkheads() {
        Project project = new Project()
                .text("", "build.gradle", """
                        dependencies {
                          implementation 'org.springframework.cloud:spring-cloud-starter-circuitbreaker-reactor-resilience4j'
                        }
                        """)
                .classPath(LIBRARY, "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder")
                .java("", "main", APPLICATION);

        Map<String, String> changed = migrate(project, RESILIENCE4J);

        assertThat(changed).containsOnlyKeys("build.gradle", SETTINGS, "src/main/resources/application.properties");
        assertThat(changed.get("build.gradle")).isEqualTo("""
                dependencies {
                  implementation("dev.reknit:reknit-spring-boot-starter:V")
                  implementation("org.springframework.cloud:spring-cloud-starter")
                }
                """);
        assertThat(changed.get("src/main/resources/application.properties"))
                .contains("spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled = false");
    }

    /** The reactive starter has {@code resilience4j-bulkhead} only at run time, unless the build excludes it. */
    @ParameterizedTest
    @CsvSource({"maven, resilience4j-bulkhead, false", "maven, resilience4j-retry, true", "gradle, , false"})
    void springCloud_keepsTheBulkheadsThatItHadAtRunTime(String tool, String atRunTime, boolean turnedOff) {
        Project project = tool.equals("maven")
                ? new Project().pom("", pom(""), atRunTime)
                : new Project().text("", "build.gradle", "");
        project.classPath(
                        LIBRARY,
                        "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder",
                        "io.github.resilience4j.reactor.retry.RetryOperator")
                .java("", "main", APPLICATION);

        assertThat(migrate(project, RESILIENCE4J).containsKey("src/main/resources/application.properties"))
                .isEqualTo(turnedOff);
    }

    @Test
    void gradle_replacesEachNotation_andLeavesCommentsAndOtherBlocks() {
        Project project = new Project()
                .text("", "gradle/libs.versions.toml", """
                        [libraries]
                        r4j-retry = { module = "io.github.resilience4j:resilience4j-retry", version = "2" }
                        """)
                .text("", "build.gradle", """
                        buildscript {
                            dependencies { classpath 'io.github.resilience4j:resilience4j-core:2' }
                        }
                        apply plugin: 'java' // plugins { }
                        dependencies {
                            implementation libs.r4j.retry // for decorators
                            // implementation 'io.github.resilience4j:resilience4j-cache:2'
                            implementation("io.github.resilience4j:resilience4j-spring-boot3:${v["r4j"]}") {
                                exclude group: 'a'
                            }
                            implementation 'a:b:1'
                            implementation group: 'io.github.resilience4j', name: 'resilience4j-all', version: '2'
                        }
                        """)
                .java("", "main", REACTIVE);

        assertThat(migrate(project, RESILIENCE4J).get("build.gradle")).isEqualTo("""
                buildscript {
                    dependencies { classpath 'io.github.resilience4j:resilience4j-core:2' }
                }

                plugins {
                    id("dev.reknit") version "V"
                }
                apply plugin: 'java' // plugins { }
                dependencies {
                    // implementation 'io.github.resilience4j:resilience4j-cache:2'
                    implementation 'a:b:1'
                    implementation("dev.reknit:reknit-spring-boot-starter:V")
                }
                """);
    }

    @Test
    void gradle_projectWithoutAScript_getsOne() {
        Project project = new Project()
                .text("", "settings.gradle.kts", "include(\"rates\")")
                .text("", "build.gradle.kts", """
                        subprojects {
                            dependencies { "implementation"("org.springframework.retry:spring-retry:2") }
                        }
                        """)
                .java("rates", "main", RETRIED);

        assertThat(migrate(project, SPRING_RETRY))
                .isEqualTo(Map.of("build.gradle.kts", """
                subprojects {
                    dependencies { "implementation"("dev.reknit:reknit-spring-boot-starter:V") }
                }
                """, "rates/build.gradle.kts", """
                plugins {
                    id("dev.reknit") version "V"
                }

                dependencies {
                    implementation("dev.reknit:reknit-spring-boot-starter:V")
                }
                """));
    }
}
