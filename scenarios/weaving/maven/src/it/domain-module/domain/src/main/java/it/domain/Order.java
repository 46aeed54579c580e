package it.domain;

public class Order {
    private int payments;

    public int pay() {
        return ++payments;
    }
}
