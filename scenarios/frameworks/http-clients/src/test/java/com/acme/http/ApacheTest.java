package com.acme.http;

class ApacheTest extends LibraryTests {
    ApacheTest() {
        super("http-components");
    }
}
