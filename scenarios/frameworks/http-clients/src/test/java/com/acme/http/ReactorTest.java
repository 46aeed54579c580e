package com.acme.http;

class ReactorTest extends LibraryTests {
    ReactorTest() {
        super("reactor");
    }
}
