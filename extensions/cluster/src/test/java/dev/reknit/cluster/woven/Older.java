package dev.reknit.cluster.woven;

/** {@link Order} in the first release. */
record Older(int cents) {
    static Older of(int cents, int unusedCoupon) {
        return new Older(cents);
    }

    int due() {
        return cents;
    }
}
