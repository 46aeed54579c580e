<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-extensions</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: extensions</name>
    <description>Optional modules, which need libraries that most applications do not use.</description>

    <modules>
        <module>aspectj</module>
        <module>async</module>
        <module>bucket4j</module>
        <module>cluster</module>
        <module>jdbc</module>
        <module>kotlin</module>
        <module>micrometer</module>
        <module>microprofile</module>
        <module>reactor</module>
        <module>opentelemetry</module>
        <module>rewrite</module>
        <module>s3</module>
        <module>sftp</module>
        <module>spring-ai</module>
        <module>spring-boot</module>
        <module>spring-boot-test</module>
        <module>workflow</module>
    </modules>
</project>
