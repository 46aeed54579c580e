<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-scenarios</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-scenarios-by-maven-plugin</artifactId>
    <name>Reknit: scenarios, woven by Reknit's Maven plugin</name>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-scenarios-classes</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-runtime</artifactId>
        </dependency>
        <dependency>
            <groupId>io.projectreactor</groupId>
            <artifactId>reactor-core</artifactId>
            <version>${reactor.version}</version>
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
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-maven-plugin</artifactId>
                <version>${project.version}</version>
                <executions>
                    <execution>
                        <goals>
                            <goal>weave</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
