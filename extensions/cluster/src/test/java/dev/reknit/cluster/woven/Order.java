package dev.reknit.cluster.woven;

/** An argument of the second release. */
record Order(int cents, int coupon) {
    static Order of(int cents, int coupon) {
        return new Order(cents, coupon);
    }

    int due() {
        return cents - coupon;
    }
}
