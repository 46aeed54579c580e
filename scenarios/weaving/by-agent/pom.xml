<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-scenarios-by-agent</artifactId>
    <name>Reknit: scenarios, woven while they are loaded</name>

    <properties>
        <smoke.phase>${verify.phase}</smoke.phase>
        <!-- All tests here are integration tests: they need the jar of the agent. -->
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
            <artifactId>reknit-scenarios-classes</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-workflow</artifactId>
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
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <argLine>"-javaagent:${reknit.agent.jar}" ${test.jvm.options} -Xshare:auto</argLine>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
