package com.acme.model;

/** A class of the application in a module that is not woven. */
public class Address {
    public String street;
}
