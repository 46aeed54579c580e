<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-samples</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: samples</name>
    <description>Applications that do a real job with Reknit.</description>

    <properties>
        <unit.phase>none</unit.phase>
        <integration.groups>!smoke</integration.groups>
        <reknit.failOnWarning>true</reknit.failOnWarning>
        <unpublished>true</unpublished>
    </properties>

    <!-- These declare an execution of reknit-maven-plugin, because Maven cannot load an extension from the same build.
         In a project of your own, write <extensions>true</extensions> instead. -->
    <modules>
        <!-- The others have no test in "mvn verify", so scenarios/support/integration lists them. -->
        <module>counter</module>
    </modules>
</project>
