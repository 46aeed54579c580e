package com.acme.shipping;

/**
 * The top of a parcel's hierarchy. Each release gives this class and {@link Tier2} other names, so for the store, their
 * fields move up or down.
 */
abstract class Tier1 {
    int weight;
    int[] sizes = new int[3];
}
