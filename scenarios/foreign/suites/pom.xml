<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-suites</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: other people's test suites</name>
    <description>Published test suites of libraries, with every method of the library woven.</description>

    <modules>
        <module>runner</module>
        <module>codec</module>
    </modules>

    <properties>
        <!-- All tests here are integration tests: each suite runs in a process of its own. -->
        <unit.phase>none</unit.phase>
        <integration.groups>!smoke</integration.groups>
        <!-- A part of the name of the library's jar, and of that of its tests. -->
        <suite.library>none</suite.library>
        <!-- The library, where the Maven plugin weaves it, too. -->
        <suite.artifact>none</suite.artifact>
        <!-- What is woven. -->
        <suite.pointcut>none</suite.pointcut>
        <!-- What of that may have its state captured in every call: static methods have none. -->
        <suite.stateful>execution(!static * *(..))</suite.stateful>
        <!-- The forms besides the one without weaving, see Form. -->
        <suite.forms>nested</suite.forms>
        <!-- A regular expression for the test classes. -->
        <suite.tests>.*</suite.tests>
        <!-- Options of the JVM that runs the tests. -->
        <suite.options>-Xmx1g -XX:+UseSerialGC</suite.options>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-suites-runner</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-suites-runner</artifactId>
                <version>${project.version}</version>
                <type>test-jar</type>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <configuration>
                        <dependenciesToScan combine.self="override">
                            <dependency>dev.reknit:reknit-suites-runner:test-jar</dependency>
                        </dependenciesToScan>
                        <systemPropertyVariables>
                            <suite.library>${suite.library}</suite.library>
                            <suite.pointcut>${suite.pointcut}</suite.pointcut>
                            <suite.stateful>${suite.stateful}</suite.stateful>
                            <suite.forms>${suite.forms}</suite.forms>
                            <suite.tests>${suite.tests}</suite.tests>
                            <suite.options>${suite.options}</suite.options>
                            <suite.agent>${project.basedir}/../../../../agent/target/reknit-agent.jar</suite.agent>
                        </systemPropertyVariables>
                    </configuration>
                </plugin>
                <!-- For suites with the form "built": another project's classes, woven in this build. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <executions>
                        <execution>
                            <id>library</id>
                            <phase>generate-resources</phase>
                            <goals>
                                <goal>unpack</goal>
                            </goals>
                            <configuration>
                                <artifact>${suite.artifact}</artifact>
                                <outputDirectory>${project.build.directory}/unpacked</outputDirectory>
                            </configuration>
                        </execution>
                        <!-- With its tests: what they do to fields of the library's classes is then known. -->
                        <execution>
                            <id>whole</id>
                            <phase>generate-resources</phase>
                            <goals>
                                <goal>unpack</goal>
                            </goals>
                            <configuration>
                                <artifact>${suite.artifact}</artifact>
                                <outputDirectory>${project.build.directory}/unpacked-whole</outputDirectory>
                                <!-- Else the library counts as unpacked, which it is, elsewhere. -->
                                <markersDirectory>${project.build.directory}/unpacked-whole-markers</markersDirectory>
                            </configuration>
                        </execution>
                        <execution>
                            <id>whole-tests</id>
                            <phase>generate-resources</phase>
                            <goals>
                                <goal>unpack</goal>
                            </goals>
                            <configuration>
                                <artifact>${suite.artifact}:jar:tests</artifact>
                                <outputDirectory>${project.build.directory}/unpacked-whole</outputDirectory>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <groupId>dev.reknit</groupId>
                    <artifactId>reknit-maven-plugin</artifactId>
                    <version>${project.version}</version>
                    <executions>
                        <execution>
                            <id>library</id>
                            <goals>
                                <goal>weave</goal>
                            </goals>
                            <configuration>
                                <classesDirectory>${project.build.directory}/unpacked</classesDirectory>
                                <outputDirectory>${project.build.directory}/woven</outputDirectory>
                                <rules>
                                    <rule>${project.basedir}/library.rules</rule>
                                </rules>
                            </configuration>
                        </execution>
                        <execution>
                            <id>whole</id>
                            <goals>
                                <goal>weave</goal>
                            </goals>
                            <configuration>
                                <classesDirectory>${project.build.directory}/unpacked-whole</classesDirectory>
                                <outputDirectory>${project.build.directory}/woven-whole</outputDirectory>
                                <reportDirectory>${project.build.directory}/reknit-whole</reportDirectory>
                                <!-- Methods of objects that cannot be captured are left as they are, as the agent leaves them. -->
                                <failOnError>false</failOnError>
                                <rules>
                                    <rule>${project.basedir}/stateful.rules</rule>
                                </rules>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>

    <profiles>
        <!-- The whole suites take more than an hour. They run for a release. -->
        <profile>
            <id>sweeps</id>
            <activation>
                <property>
                    <name>reknit.sweeps</name>
                </property>
            </activation>
            <modules>
                <module>collections</module>
                <module>math</module>
                <module>failsafe</module>
                <module>bcel</module>
            </modules>
        </profile>
    </profiles>
</project>
