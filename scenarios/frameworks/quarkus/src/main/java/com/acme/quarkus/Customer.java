package com.acme.quarkus;

import jakarta.enterprise.context.RequestScoped;

/** The customer of the current request. */
@RequestScoped
public class Customer {
    private String name = "nobody";

    String name() {
        return name;
    }

    void logIn(String user) {
        name = user;
    }
}
