package dev.reknit.cluster.woven;

/** {@link Older} in a release that has added a quantity, whose default changes the result. */
record Newer(int cents, int quantity) {
    static Newer of(int cents, int quantity) {
        return new Newer(cents, quantity);
    }

    int due() {
        return cents * quantity;
    }
}
