<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-languages</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: other languages</name>
    <description>Classes that other compilers write, woven by the Maven plugin and by the agent.</description>

    <modules>
        <module>kotlin</module>
    </modules>

    <properties>
        <woven>${project.build.directory}/woven</woven>
    </properties>

    <dependencies>
        <!-- Reports what is rejected, and why. -->
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-weaver</artifactId>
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
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>dev.reknit</groupId>
                    <artifactId>reknit-maven-plugin</artifactId>
                    <version>${project.version}</version>
                    <configuration>
                        <outputDirectory>${woven}</outputDirectory>
                        <excludes>
                            <!-- Has what is an error. -->
                            <exclude>com.acme.*.Refused*</exclude>
                        </excludes>
                    </configuration>
                    <executions>
                        <execution>
                            <goals>
                                <goal>weave</goal>
                            </goals>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <configuration>
                        <dependenciesToScan combine.self="override"/>
                    </configuration>
                    <executions>
                        <execution>
                            <id>default-test</id>
                            <configuration>
                                <classesDirectory>${woven}</classesDirectory>
                            </configuration>
                        </execution>
                        <execution>
                            <id>by-agent</id>
                            <phase>${integration.phase}</phase>
                            <goals>
                                <goal>test</goal>
                            </goals>
                            <configuration>
                                <!-- Besides what is annotated, every other method. -->
                                <argLine>"-javaagent:${project.basedir}/../../../../agent/target/reknit-agent.jar=rules=${project.basedir}/../every-method.rules" ${test.jvm.options} -Xshare:auto</argLine>
                                <reportNameSuffix>by-agent</reportNameSuffix>
                                <excludes>
                                    <exclude>**/*$*</exclude>
                                    <exclude>${scenarios.long}</exclude>
                                </excludes>
                                <systemPropertyVariables>
                                    <languages.rules>true</languages.rules>
                                </systemPropertyVariables>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>

    <profiles>
        <!-- Their compilers take longer than all else here. -->
        <profile>
            <id>slow</id>
            <modules>
                <module>groovy</module>
                <module>scala</module>
            </modules>
        </profile>
    </profiles>
</project>
