<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-suites</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-suites-failsafe</artifactId>
    <name>Reknit: the suite of Failsafe</name>

    <properties>
        <suite.library>failsafe</suite.library>
        <suite.pointcut>within(dev.failsafe..*) &amp;&amp; execution(* *(..))</suite.pointcut>
        <suite.forms>nested checkpointed</suite.forms>
        <!-- Left out: a test that may find its two threads waiting for each other's monitors for ever, woven or not. -->
        <suite.tests>(?!.*[.]functional[.]BulkheadTest).*</suite.tests>
        <!-- Left out: executions, which hold threads and futures and wait for them, and the tests. -->
        <suite.stateful>execution(!static * *(..))
            &amp;&amp; !within(dev.failsafe.*Execut*) &amp;&amp; !within(dev.failsafe..*Executor*) &amp;&amp; !within(dev.failsafe..*ExecutionInternal*)
            &amp;&amp; !within(dev.failsafe..*Future*) &amp;&amp; !within(dev.failsafe..*Call*) &amp;&amp; !within(dev.failsafe.Functions)
            &amp;&amp; !within(dev.failsafe..*Scheduler) &amp;&amp; !within(dev.failsafe..*Test) &amp;&amp; !within(dev.failsafe.testing..*)</suite.stateful>
    </properties>

    <dependencies>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-suites-runner</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-suites-runner</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <version>${jackson.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.failsafe</groupId>
            <artifactId>failsafe</artifactId>
            <version>3.3.2</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>dev.failsafe</groupId>
            <artifactId>failsafe</artifactId>
            <version>3.3.2</version>
            <classifier>tests</classifier>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.testng</groupId>
            <artifactId>testng</artifactId>
            <version>7.13.0</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.support</groupId>
            <artifactId>testng-engine</artifactId>
            <version>1.1.1</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.mockito</groupId>
            <artifactId>mockito-core</artifactId>
            <version>5.25.0</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>net.jodah</groupId>
            <artifactId>concurrentunit</artifactId>
            <version>0.4.6</version>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
