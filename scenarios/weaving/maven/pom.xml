<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-scenarios-maven</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: scenarios, Maven projects</name>
    <description>Builds the projects in src/it with the Maven plugin.</description>

    <!-- What the projects name, so that it is in their repository. -->
    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-maven-plugin</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-runtime</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-invoker-plugin</artifactId>
                <executions>
                    <execution>
                        <id>smoke</id>
                        <phase>${verify.phase}</phase>
                        <goals>
                            <goal>install</goal>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <pomIncludes>
                                <pomInclude>readme/pom.xml</pomInclude>
                            </pomIncludes>
                        </configuration>
                    </execution>
                    <execution>
                        <id>integration</id>
                        <phase>${integration.phase}</phase>
                        <goals>
                            <goal>install</goal>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <pomIncludes>
                                <pomInclude>java-module/pom.xml</pomInclude>
                                <pomInclude>minimized/pom.xml</pomInclude>
                                <pomInclude>missing-runtime/pom.xml</pomInclude>
                            </pomIncludes>
                        </configuration>
                    </execution>
                    <execution>
                        <id>slow</id>
                        <phase>${slow.phase}</phase>
                        <goals>
                            <goal>install</goal>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <pomIncludes>
                                <pomInclude>*/pom.xml</pomInclude>
                            </pomIncludes>
                            <pomExcludes>
                                <pomExclude>readme/pom.xml</pomExclude>
                                <pomExclude>java-module/pom.xml</pomExclude>
                                <pomExclude>minimized/pom.xml</pomExclude>
                                <pomExclude>missing-runtime/pom.xml</pomExclude>
                            </pomExcludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
