package com.acme.http;

class JdkTest extends LibraryTests {
    JdkTest() {
        super("jdk");
    }
}
