<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>dev.reknit</groupId>
        <artifactId>reknit-suites</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>reknit-suites-codec</artifactId>
    <name>Reknit: the suite of Apache Commons Codec</name>

    <properties>
        <!-- 1.23.0 is published without its tests. -->
        <commons-codec.version>1.22.1</commons-codec.version>
        <suite.artifact>commons-codec:commons-codec:${commons-codec.version}</suite.artifact>
        <suite.library>commons-codec</suite.library>
        <suite.pointcut>within(org.apache.commons.codec..*) &amp;&amp; execution(* *(..))</suite.pointcut>
        <!-- Left out: streams, and builders that hold one, which cannot be read twice; and small methods of objects
             with tables of some ten thousand rules, which each call would copy. -->
        <suite.stateful>execution(!static * *(..))
            &amp;&amp; !within(org.apache.commons.codec.binary.*Stream) &amp;&amp; !within(org.apache.commons.codec..*Builder)
            &amp;&amp; !within(org.apache.commons.codec.language.bm..*) &amp;&amp; !within(org.apache.commons.codec..*Test)</suite.stateful>
        <!-- The short form: a part of the tests. -->
        <suite.tests>.*[.](binary|net)[.].*</suite.tests>
    </properties>

    <dependencies>
        <!-- What the woven library calls. -->
        <dependency>
            <groupId>dev.reknit</groupId>
            <artifactId>reknit-runtime</artifactId>
            <scope>provided</scope>
        </dependency>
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
            <groupId>commons-codec</groupId>
            <artifactId>commons-codec</artifactId>
            <version>${commons-codec.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>commons-codec</groupId>
            <artifactId>commons-codec</artifactId>
            <version>${commons-codec.version}</version>
            <classifier>tests</classifier>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.commons</groupId>
            <artifactId>commons-lang3</artifactId>
            <version>3.22.0</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>commons-io</groupId>
            <artifactId>commons-io</artifactId>
            <version>2.22.0</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.junit-pioneer</groupId>
            <artifactId>junit-pioneer</artifactId>
            <version>2.3.0</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <id>sweeps</id>
            <activation>
                <property>
                    <name>reknit.sweeps</name>
                </property>
            </activation>
            <properties>
                <suite.tests>.*</suite.tests>
                <suite.forms>retry bulkhead checkpointed nested built</suite.forms>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>whole</id>
                                <phase>none</phase>
                            </execution>
                            <execution>
                                <id>whole-tests</id>
                                <phase>none</phase>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>dev.reknit</groupId>
                        <artifactId>reknit-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>whole</id>
                                <phase>none</phase>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
