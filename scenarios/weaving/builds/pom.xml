<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-scenarios-builds</artifactId>
    <name>Reknit: Gradle and Maven builds</name>
    <description>Runs both plugins in real builds, offline in a network namespace. Part of -Pslow.</description>

    <properties>
        <!-- All tests here are integration tests: they start Gradle and Maven. -->
        <unit.phase>none</unit.phase>
        <integration.groups>!smoke</integration.groups>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-maven-plugin</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>dev.reknit.gradle.plugin</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-kotlin</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- Stages Reknit, and the compilers that the offline builds need. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-invoker-plugin</artifactId>
                <configuration>
                    <localRepositoryPath>${project.build.directory}/repository</localRepositoryPath>
                    <extraArtifacts>
                        <!-- Kotlin 2.5.0 lacks the variant of its Gradle plugin that this Gradle selects. -->
                        <extraArtifact>org.jetbrains.kotlin.jvm:org.jetbrains.kotlin.jvm.gradle.plugin:2.4.21:pom</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:kotlin-build-tools-impl:2.4.21</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:kotlin-build-tools-compat:2.4.21</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:kotlin-scripting-compiler-embeddable:2.4.21</extraArtifact>
                        <!-- The line with long support, on the library of Scala 2.13; weaving/languages has the latest Scala. -->
                        <extraArtifact>org.scala-lang:scala3-sbt-bridge:3.3.7</extraArtifact>
                        <extraArtifact>org.scala-lang:scala3-compiler_3:3.3.7</extraArtifact>
                        <extraArtifact>org.scala-lang:scaladoc_3:3.3.7</extraArtifact>
                        <extraArtifact>org.scala-sbt:zinc_2.13:1.10.4</extraArtifact>
                        <extraArtifact>junit:junit:4.13.2</extraArtifact>
                        <extraArtifact>org.apache.commons:commons-collections4:4.1</extraArtifact>
                        <extraArtifact>org.apache.commons:commons-collections4:4.5.0</extraArtifact>
                        <extraArtifact>org.apache.maven.plugins:maven-shade-plugin:3.6.2:maven-plugin</extraArtifact>
                        <extraArtifact>org.apache.maven.surefire:surefire-junit-platform:3.6.1</extraArtifact>
                        <extraArtifact>org.springframework.boot:spring-boot-maven-plugin:${spring-boot.version}:maven-plugin</extraArtifact>
                        <!-- Variants and versions that Gradle selects, and Maven does not. -->
                        <extraArtifact>org.jetbrains.kotlin:kotlin-gradle-plugin:2.4.21:module</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:kotlin-gradle-plugin:2.4.21:jar:gradle813</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:kotlin-gradle-plugin-api:2.4.21:module</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:kotlin-gradle-plugin-api:2.4.21:jar:gradle813</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:fus-statistics-gradle-plugin:2.4.21:module</extraArtifact>
                        <extraArtifact>org.jetbrains.kotlin:fus-statistics-gradle-plugin:2.4.21:jar:gradle813</extraArtifact>
                        <extraArtifact>com.fasterxml.jackson.core:jackson-databind:2.15.1</extraArtifact>
                        <extraArtifact>com.eed3si9n:sjson-new-core_2.13:0.10.1</extraArtifact>
                    </extraArtifacts>
                </configuration>
                <executions>
                    <execution>
                        <phase>process-test-resources</phase>
                        <goals>
                            <goal>install</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <dependenciesToScan combine.self="override"/>
                    <systemPropertyVariables>
                        <builds.version>${project.version}</builds.version>
                        <builds.springBoot>${spring-boot.version}</builds.springBoot>
                        <builds.localRepository>${settings.localRepository}</builds.localRepository>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
