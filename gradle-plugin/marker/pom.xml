<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>dev.reknit.gradle.plugin</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: Gradle plugin marker</name>
    <description>Lets Gradle resolve the plugin id dev.reknit.</description>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-gradle-plugin</artifactId>
            <version>${project.version}</version>
        </dependency>
    </dependencies>
</project>
