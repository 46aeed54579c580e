package com.acme;

/** Creates a part of a durable object before that object's class is loaded. */
public class Shopper {
    public static void main(String[] arguments) {
        Object early = new Item("early");
        Shelf shelf = new Shelf();
        shelf.put((Item) early);
        System.out.println(shelf);
    }
}
