<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-languages</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-languages-kotlin</artifactId>
    <name>Reknit: Kotlin</name>

    <properties>
        <kotlin.version>2.5.0</kotlin.version>
        <kotlinx-coroutines.version>1.11.0</kotlinx-coroutines.version>
        <kotlin.compiler.jvmTarget>25</kotlin.compiler.jvmTarget>
        <!-- Nothing is left running behind the build. -->
        <kotlin.compiler.daemon>false</kotlin.compiler.daemon>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.jetbrains.kotlin</groupId>
            <artifactId>kotlin-stdlib</artifactId>
            <version>${kotlin.version}</version>
        </dependency>
        <dependency>
            <groupId>org.jetbrains.kotlinx</groupId>
            <artifactId>kotlinx-coroutines-core-jvm</artifactId>
            <version>${kotlinx-coroutines.version}</version>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-runtime</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-kotlin</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-workflow</artifactId>
        </dependency>
    </dependencies>

    <build>
        <sourceDirectory>src/main/kotlin</sourceDirectory>
        <plugins>
            <plugin>
                <groupId>org.jetbrains.kotlin</groupId>
                <artifactId>kotlin-maven-plugin</artifactId>
                <version>${kotlin.version}</version>
                <executions>
                    <execution>
                        <id>compile</id>
                        <phase>compile</phase>
                        <goals>
                            <goal>compile</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>dev.reknit</groupId>
                <artifactId>reknit-maven-plugin</artifactId>
            </plugin>
        </plugins>
    </build>
</project>
