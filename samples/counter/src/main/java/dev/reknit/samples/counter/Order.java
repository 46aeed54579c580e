package dev.reknit.samples.counter;

/** An offer to sell. It needs no annotation: it is rolled back because it is reachable from the order book. */
final class Order {
    private final long number;
    private final long price;
    private int left;

    Order(long number, long price, int amount) {
        this.number = number;
        this.price = price;
        this.left = amount;
    }

    long number() {
        return number;
    }

    long price() {
        return price;
    }

    int left() {
        return left;
    }

    void take(int amount) throws RejectedException {
        left -= amount;
        if (left < 0) {
            throw new RejectedException("order " + number + " has fewer than " + amount + " items left");
        }
    }
}
