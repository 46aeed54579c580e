<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-weaver</artifactId>
    <name>Reknit: weaver</name>
    <description>Selects, validates and rewrites classes. The only user of Byte Buddy.</description>

    <properties>
        <forkCount>${test.jvms}</forkCount>
        <!-- Which jars of the test class path have every method woven. -->
        <reknit.jars>jackson-core</reknit.jars>
        <!-- How many times the short fuzz is done. -->
        <reknit.fuzz.size>1</reknit.fuzz.size>
        <!-- How many programs each twin test draws. -->
        <reknit.twin.programs>400</reknit.twin.programs>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-durable</artifactId>
        </dependency>
        <dependency>
            <groupId>net.bytebuddy</groupId>
            <artifactId>byte-buddy</artifactId>
        </dependency>
        <!-- The parser and matcher of pointcuts in rules files. -->
        <dependency>
            <groupId>org.aspectj</groupId>
            <artifactId>aspectjweaver</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>
        <!-- The compiler reads these annotations in Byte Buddy's classes. -->
        <dependency>
            <groupId>com.google.code.findbugs</groupId>
            <artifactId>jsr305</artifactId>
            <version>3.0.2</version>
            <scope>provided</scope>
        </dependency>
        <!-- Draws the programs of the twin tests, and shrinks those that fail. -->
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik</artifactId>
            <scope>test</scope>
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
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <systemPropertyVariables>
                        <reknit.jars>${reknit.jars}</reknit.jars>
                        <reknit.fuzz.size>${reknit.fuzz.size}</reknit.fuzz.size>
                        <jqwik.tries.default>${reknit.twin.programs}</jqwik.tries.default>
                        <!-- Further folders and jars with class files to change; they may be missing. -->
                        <reknit.fuzz.more>${project.basedir}/../scenarios/weaving/suite/target/classes</reknit.fuzz.more>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <Automatic-Module-Name>dev.reknit.weaver</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Whole libraries through the weaver; they are on the class path for that alone. -->
        <profile>
            <id>slow</id>
            <properties>
                <reknit.jars>spring-|guava|hibernate-core|kotlin-stdlib</reknit.jars>
                <reknit.fuzz.size>10</reknit.fuzz.size>
                <reknit.twin.programs>25000</reknit.twin.programs>
            </properties>
            <dependencies>
                <dependency>
                    <groupId>org.springframework</groupId>
                    <artifactId>spring-webmvc</artifactId>
                    <version>${spring.version}</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.springframework</groupId>
                    <artifactId>spring-orm</artifactId>
                    <version>${spring.version}</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.hibernate.orm</groupId>
                    <artifactId>hibernate-core</artifactId>
                    <version>7.4.18.Final</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>com.google.guava</groupId>
                    <artifactId>guava</artifactId>
                    <version>33.8.0-jre</version>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.jetbrains.kotlin</groupId>
                    <artifactId>kotlin-stdlib</artifactId>
                    <version>2.5.0</version>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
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
                                <sourceFileInclude>**/ReknitPlugin.java</sourceFileInclude>
                            </sourceFileIncludes>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
