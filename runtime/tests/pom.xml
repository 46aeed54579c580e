<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-runtime-tests</artifactId>
    <name>Reknit: tests of the runtime</name>
    <description>Whole policies and durable objects, in classes that the Maven plugin weaves.</description>

    <properties>
        <!-- Repeated on virtual threads: the tests in which something blocks. -Pslow repeats the others too. -->
        <virtual.threads.tests>
            dev/reknit/runtime/*Test.java,
            %regex[.*/(bulkhead|circuitbreaker|combinations|config|hedge|jmx|lock|ratelimit|scope|timeout|view)/.*Test.class],
            %regex[.*/durable/(.*/)?(AtomicUnit|CallersWithMonitors|DurableObject|GuardedWait|LettingGo|Outbox|Verification)Test.class]
        </virtual.threads.tests>
        <virtual.threads.omitted>**/ColdStartTest.java,**/SetupErrorsTest.java</virtual.threads.omitted>
        <unpublished>true</unpublished>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Puts annotations on one hand-woven class, so that each test names only its annotation. -->
        <dependency>
            <groupId>net.bytebuddy</groupId>
            <artifactId>byte-buddy</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- Fixtures that the tests of stores and backups share with those here. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-testCompile</id>
                        <configuration>
                            <compileSourceRoots>
                                <root>${project.basedir}/src/test/java</root>
                                <root>${project.basedir}/../store/src/test/shared</root>
                                <root>${project.basedir}/../backup/src/test/shared</root>
                            </compileSourceRoots>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Weaves as in any build. Other classes go through gates of their own, such as those of earlier releases. -->
            <plugin>
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-maven-plugin</artifactId>
                <version>${project.version}</version>
                <executions>
                    <execution>
                        <goals>
                            <goal>weave-tests</goal>
                        </goals>
                    </execution>
                </executions>
                <configuration>
                    <includes>
                        <include>dev.reknit.runtime.AnnotationPlacesTest</include>
                        <include>dev.reknit.runtime.ColdStartTest</include>
                        <include>dev.reknit.runtime.SetupErrorsTest</include>
                        <include>dev.reknit.runtime.StatePlacesTest</include>
                        <include>dev.reknit.runtime.TranslatingFutureTest</include>
                        <include>dev.reknit.runtime.backup.BackedUpTest</include>
                        <include>dev.reknit.runtime.config.DefaultsTest</include>
                        <include>dev.reknit.runtime.durable</include>
                        <include>dev.reknit.runtime.jmx.Copied</include>
                        <include>dev.reknit.runtime.scope</include>
                    </includes>
                    <excludes>
                        <exclude>dev.reknit.runtime.durable.checkpoint.UnwovenShelf</exclude>
                        <exclude>dev.reknit.runtime.durable.commands.WovenBefore</exclude>
                        <!-- In a unit that is taken back, a store that is woven would take back what it wrote. -->
                        <exclude>dev.reknit.runtime.durable.commit.AtomicRecoveryTest</exclude>
                        <exclude>dev.reknit.runtime.durable.PassedOn</exclude>
                    </excludes>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <skipIfEmpty>true</skipIfEmpty>
                </configuration>
            </plugin>
            <!-- The behaviours of the runtime once more, with every test on a virtual thread. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <execution>
                        <id>virtual-threads</id>
                        <phase>${newer.java.phase}</phase>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <jvm>${newer.java.home}/bin/java</jvm>
                            <reportNameSuffix>virtual-threads</reportNameSuffix>
                            <includes>
                                <include>${virtual.threads.tests}</include>
                            </includes>
                            <!-- Files: nothing there is guarded, and all is done by threads of its own. -->
                            <excludes>
                                <exclude>dev/reknit/runtime/store/**</exclude>
                                <exclude>dev/reknit/runtime/backup/**</exclude>
                                <exclude>dev/reknit/runtime/durable/**/*CrashTest.java</exclude>
                                <exclude>dev/reknit/runtime/durable/**/Killed*Test.java</exclude>
                                <exclude>dev/reknit/runtime/durable/**/EndedProcessTest.java</exclude>
                                <exclude>dev/reknit/runtime/durable/**/LostCheckpointsTest.java</exclude>
                                <exclude>dev/reknit/runtime/durable/**/ManyObjectsTest.java</exclude>
                                <exclude>dev/reknit/runtime/durable/**/MovedClassTest.java</exclude>
                                <exclude>${virtual.threads.omitted}</exclude>
                            </excludes>
                            <systemPropertyVariables>
                                <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
                            </systemPropertyVariables>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>slow</id>
            <properties>
                <virtual.threads.tests>dev/reknit/runtime/**/*Test.java</virtual.threads.tests>
                <virtual.threads.omitted>none</virtual.threads.omitted>
            </properties>
        </profile>
    </profiles>
</project>
