<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
        <!-- The default, but Shade fails on Maven 4 without it. -->
        <relativePath>../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-agent</artifactId>
    <name>Reknit: agent</name>
    <description>Weaves classes while they are loaded, or in a running JVM. One jar with all it needs.</description>

    <properties>
        <forkCount>${test.jvms}</forkCount>
        <shaded>dev.reknit.agent.shaded</shaded>
        <spring-boot.version>4.2.1</spring-boot.version>
        <jacoco-agent.version>0.8.16</jacoco-agent.version>
        <opentelemetry-agent.version>2.34.0</opentelemetry-agent.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-weaver</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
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
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Another agent, to start together with ours. -->
        <dependency>
            <groupId>org.jacoco</groupId>
            <artifactId>org.jacoco.agent</artifactId>
            <version>${jacoco-agent.version}</version>
            <classifier>runtime</classifier>
            <scope>test</scope>
        </dependency>
        <!-- Reads what that agent counted. -->
        <dependency>
            <groupId>org.jacoco</groupId>
            <artifactId>org.jacoco.core</artifactId>
            <version>${jacoco-agent.version}</version>
            <scope>test</scope>
        </dependency>
        <!-- And one more, which changes classes of the JDK and of libraries. -->
        <dependency>
            <groupId>io.opentelemetry.javaagent</groupId>
            <artifactId>opentelemetry-javaagent</artifactId>
            <version>${opentelemetry-agent.version}</version>
            <scope>test</scope>
        </dependency>
        <!-- An application, and what its build plugin makes executable jars with. -->
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot</artifactId>
            <version>${spring-boot.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-loader-tools</artifactId>
            <version>${spring-boot.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-test-launcher</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <finalName>reknit-agent</finalName>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <!-- Otherwise the shaded jar of the previous build would be shaded again, with its old runtime. -->
                    <forceCreation>true</forceCreation>
                    <archive>
                        <manifestEntries>
                            <Premain-Class>dev.reknit.agent.ReknitAgent</Premain-Class>
                            <Agent-Class>dev.reknit.agent.ReknitAgent</Agent-Class>
                            <Main-Class>dev.reknit.agent.command.Main</Main-Class>
                            <Can-Redefine-Classes>true</Can-Redefine-Classes>
                            <Can-Retransform-Classes>true</Can-Retransform-Classes>
                            <Implementation-Title>Reknit agent</Implementation-Title>
                            <Implementation-Version>${project.version}</Implementation-Version>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <id>one-jar</id>
                        <phase>package</phase>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <createDependencyReducedPom>true</createDependencyReducedPom>
                            <artifactSet>
                                <excludes>
                                    <!-- The application's own; see docs/setup/agent.md, "The log". -->
                                    <exclude>org.slf4j:*</exclude>
                                    <exclude>org.jspecify:*</exclude>
                                </excludes>
                            </artifactSet>
                            <relocations>
                                <relocation>
                                    <pattern>net.bytebuddy</pattern>
                                    <shadedPattern>${shaded}.bytebuddy</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>com.github.benmanes.caffeine</pattern>
                                    <shadedPattern>${shaded}.caffeine</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>org.aspectj</pattern>
                                    <shadedPattern>${shaded}.aspectj</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>aj.org.objectweb</pattern>
                                    <shadedPattern>${shaded}.aspectj.objectweb</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>picocli</pattern>
                                    <shadedPattern>${shaded}.picocli</shadedPattern>
                                </relocation>
                            </relocations>
                            <filters>
                                <filter>
                                    <!-- The agent has a class of its own for it. -->
                                    <artifact>org.aspectj:aspectjweaver</artifact>
                                    <excludes>
                                        <exclude>org/aspectj/weaver/WeaverMessages.class</exclude>
                                        <exclude>org/aspectj/weaver/weaver-messages.properties</exclude>
                                    </excludes>
                                </filter>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>**/module-info.class</exclude>
                                        <exclude>META-INF/maven/**</exclude>
                                        <!-- The transformer takes the manifest of this module. -->
                                        <exclude>META-INF/MANIFEST.MF</exclude>
                                        <exclude>META-INF/versions/**</exclude>
                                        <!-- The build plugin, and what only it needs. -->
                                        <exclude>META-INF/net.bytebuddy/**</exclude>
                                        <exclude>dev/reknit/weaver/ReknitPlugin*</exclude>
                                        <exclude>net/bytebuddy/build/**</exclude>
                                        <!-- The boot class path has no JUnit. -->
                                        <exclude>dev/reknit/runtime/store/TestRunListener*</exclude>
                                        <exclude>META-INF/services/org.junit.*</exclude>
                                        <exclude>META-INF/native-image/**</exclude>
                                        <exclude>META-INF/proguard/**</exclude>
                                        <!-- Libraries for Windows that attach without the JDK's own module. -->
                                        <exclude>win32-*/**</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                                    <addHeader>false</addHeader>
                                </transformer>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <version>3.7.0</version>
                <configuration>
                    <!-- Tests see the module's classes as they were compiled; the JVMs that they start, the jar. -->
                    <classesDirectory>${project.build.outputDirectory}</classesDirectory>
                    <argLine>${test.jvm.options}</argLine>
                    <systemPropertyVariables>
                        <reknit.slow>${reknit.slow}</reknit.slow>
                        <reknit.agent.jar>${project.build.directory}/reknit-agent.jar</reknit.agent.jar>
                    </systemPropertyVariables>
                    <trimStackTrace>false</trimStackTrace>
                </configuration>
                <executions>
                    <execution>
                        <phase>${full.phase}</phase>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Only the entry point is documented; all other classes are internal. -->
        <profile>
            <id>release</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <configuration>
                            <legacyMode>true</legacyMode>
                            <sourceFileIncludes>
                                <sourceFileInclude>**/ReknitAgent.java</sourceFileInclude>
                            </sourceFileIncludes>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
