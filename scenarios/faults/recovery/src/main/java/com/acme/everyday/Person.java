package com.acme.everyday;

import java.util.ArrayList;
import java.util.List;

/** A person with tasks, each of which refers back to its owner. */
public class Person {
    String name;
    private final List<Task> tasks = new ArrayList<>();

    Person(String name) {
        this.name = name;
    }

    List<Task> tasks() {
        return tasks;
    }
}
