<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-parent</artifactId>
        <version>${revision}</version>
        <relativePath>../../../pom.xml</relativePath>
    </parent>

    <artifactId>reknit-scenarios-integration</artifactId>
    <packaging>pom</packaging>
    <name>Reknit: modules with only integration tests</name>
    <description>Lists the unpublished modules that "mvn verify" does not build, because it runs none of their tests.</description>

    <modules>
        <module>../../frameworks/alerts</module>
        <module>../../frameworks/async</module>
        <module>../../frameworks/balanced-clients</module>
        <module>../../faults/costs</module>
        <module>../../frameworks/migration</module>
        <module>../../frameworks/platforms</module>
        <module>../../faults/remote-storage</module>
        <module>../../faults/soak</module>
        <module>../../frameworks/spring-ai</module>
        <module>../../frameworks/starter</module>
        <module>../../faults/stops</module>
        <module>../../faults/tenants</module>
        <module>../../foreign/suites</module>
        <module>../../weaving/toolchain</module>
        <module>../../../samples/mirror-sync</module>
        <module>../../../samples/file-store</module>
        <module>../../../samples/distributed-file-store</module>
        <module>../../../samples/file-backup</module>
        <module>../../../samples/bank-transfer</module>
        <module>../../../samples/two-phase-commit</module>
        <module>../../../samples/load-balancer</module>
        <module>../../../samples/booking</module>
        <module>../../../samples/assistant</module>
        <module>../../../benchmarks</module>
    </modules>

    <properties>
        <unpublished>true</unpublished>
    </properties>
</project>
