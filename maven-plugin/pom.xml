<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-maven-plugin</artifactId>
    <packaging>maven-plugin</packaging>
    <name>Reknit: Maven plugin</name>
    <description>Weaves the classes of a Maven project after they are compiled.</description>

    <prerequisites>
        <maven>3.8.1</maven>
    </prerequisites>

    <properties>
        <maven.version>3.9.12</maven.version>
        <maven-plugin-annotations.version>3.15.2</maven-plugin-annotations.version>
        <!-- The newest that is not the -jdk5 variant. -->
        <byte-buddy-maven-plugin.version>1.18.7</byte-buddy-maven-plugin.version>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-weaver</artifactId>
        </dependency>
        <!-- What projects name; so those in src/it find it. -->
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-runtime</artifactId>
            <scope>runtime</scope>
        </dependency>
        <!-- The API that Maven gives to plugins. -->
        <dependency>
            <groupId>org.apache.maven</groupId>
            <artifactId>maven-core</artifactId>
            <version>${maven.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.maven</groupId>
            <artifactId>maven-plugin-api</artifactId>
            <version>${maven.version}</version>
            <scope>provided</scope>
        </dependency>
        <!-- Goals and parameters are described by annotations, read at build time only. -->
        <dependency>
            <groupId>org.apache.maven.plugin-tools</groupId>
            <artifactId>maven-plugin-annotations</artifactId>
            <version>${maven-plugin-annotations.version}</version>
            <scope>provided</scope>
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
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-plugin-plugin</artifactId>
                <configuration>
                    <goalPrefix>reknit</goalPrefix>
                </configuration>
            </plugin>
            <!-- Runs the plugin on the projects in src/it, from a local repository of their own. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-invoker-plugin</artifactId>
                <configuration>
                    <cloneProjectsTo>${project.build.directory}/it</cloneProjectsTo>
                    <localRepositoryPath>${project.build.directory}/it-repository</localRepositoryPath>
                    <settingsFile>src/it/settings.xml</settingsFile>
                    <postBuildHookScript>verify</postBuildHookScript>
                    <!-- -Pslow builds all projects. -->
                    <pomIncludes>
                        <pomInclude>java-module/pom.xml</pomInclude>
                        <pomInclude>minimized/pom.xml</pomInclude>
                        <pomInclude>missing-runtime/pom.xml</pomInclude>
                        <pomInclude>readme/pom.xml</pomInclude>
                    </pomIncludes>
                    <parallelThreads>2</parallelThreads>
                    <streamLogs>false</streamLogs>
                    <!-- Builds of a few seconds: start fast. -->
                    <mavenOpts>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto</mavenOpts>
                </configuration>
                <executions>
                    <execution>
                        <id>projects</id>
                        <goals>
                            <goal>install</goal>
                            <goal>run</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>slow</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-invoker-plugin</artifactId>
                        <configuration>
                            <pomIncludes combine.self="override">
                                <pomInclude>*/pom.xml</pomInclude>
                            </pomIncludes>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
