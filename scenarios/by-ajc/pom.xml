<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-scenarios-by-ajc</artifactId>
    <name>Reknit: scenarios, woven by AspectJ's Maven plugin</name>

    <properties>
        <smoke.phase>${verify.phase}</smoke.phase>
        <!-- All tests here are integration tests: they repeat those of by-maven-plugin. -->
        <unit.phase>none</unit.phase>
        <integration.groups>!smoke</integration.groups>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-scenarios-classes</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-aspectj</artifactId>
        </dependency>
        <!-- Listens from before the first test on. -->
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Only for the build order; the application sees only the -javaagent flag. -->
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-agent</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-reactor</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-workflow</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <!-- The classes are woven in place, as in any build; they come from the module beside. -->
        <resources>
            <resource>
                <directory>${scenarios.classes}</directory>
            </resource>
        </resources>
        <plugins>
            <plugin>
                <groupId>dev.aspectj</groupId>
                <artifactId>aspectj-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>weave</id>
                        <phase>process-classes</phase>
                        <goals>
                            <goal>compile</goal>
                        </goals>
                        <configuration>
                            <complianceLevel>17</complianceLevel>
                            <forceAjcCompile>true</forceAjcCompile>
                            <sources/>
                            <weaveDirectories>
                                <weaveDirectory>${project.build.outputDirectory}</weaveDirectory>
                            </weaveDirectories>
                            <aspectLibraries>
                                <aspectLibrary>
                                    <groupId>dev.reknit</groupId>
                                    <artifactId>reknit-aspectj</artifactId>
                                </aspectLibrary>
                            </aspectLibraries>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <excludedGroups>own-weaver</excludedGroups>
                    <excludes>
                        <exclude>**/*$*</exclude>
                        <exclude>${scenarios.long}</exclude>
                    </excludes>
                </configuration>
                <executions>
                    <!-- Both engines at once: a call is guarded by one of them. -->
                    <execution>
                        <id>reknit-agent-too</id>
                        <phase>${integration.phase}</phase>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <argLine>"-javaagent:${reknit.agent.jar}" ${test.jvm.options} -Xshare:auto</argLine>
                            <reportNameSuffix>reknit-agent-too</reportNameSuffix>
                            <includes>
                                <include>**/SubclassesTest.java</include>
                                <include>**/HedgedTest.java</include>
                                <include>**/InheritanceTest.java</include>
                                <include>**/KindsTest.java</include>
                                <include>**/LedgerTest.java</include>
                                <include>**/MirroredTest.java</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
