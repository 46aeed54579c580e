package com.acme.tree;

/** A class of a library. */
public class Node {
    private int size;

    public void grow() {
        size++;
    }

    public static void use() {
        new Node().grow();
    }
}
