<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-runtime</artifactId>
    <name>Reknit: runtime</name>
    <description>All that woven code calls: brings policies, state, durable objects and the adapters of reactive results.</description>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-policies</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-state</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-durable</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-reactor</artifactId>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-async</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <scope>provided</scope>
        </dependency>
    </dependencies>
</project>
