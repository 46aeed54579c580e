<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-programs</artifactId>
    <name>Reknit: programs drawn at random</name>
    <description>Ordinary classes with durable state, beside a plain twin that is never restarted.</description>

    <properties>
        <smoke.phase>${verify.phase}</smoke.phase>
        <!-- All tests here are integration tests: each application is crashed many times. -->
        <unit.phase>none</unit.phase>
        <integration.groups>!smoke</integration.groups>
        <!-- What the compiler wrote is the twin; the same, woven, is what is tested. -->
        <programs.woven>${project.build.directory}/woven</programs.woven>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-runtime</artifactId>
        </dependency>
        <dependency>
            <groupId>com.google.guava</groupId>
            <artifactId>guava</artifactId>
            <version>33.8.0-jre</version>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-weaver</artifactId>
            <version>${project.version}</version>
            <scope>test</scope>
        </dependency>
        <!-- Only for the build order; the killed processes see only the -javaagent flag. -->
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
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-maven-plugin</artifactId>
                <version>${project.version}</version>
                <configuration>
                    <outputDirectory>${programs.woven}</outputDirectory>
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
                    <systemPropertyVariables>
                        <reknit.programs.woven>${programs.woven}</reknit.programs.woven>
                        <reknit.programs.plain>${project.build.outputDirectory}</reknit.programs.plain>
                        <reknit.programs.agent>${reknit.agent.jar}</reknit.programs.agent>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
