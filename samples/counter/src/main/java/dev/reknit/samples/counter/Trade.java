package dev.reknit.samples.counter;

/**
 * A purchase of some quantity from an order.
 *
 * @param order the order's number
 * @param amount the quantity to buy
 */
public record Trade(long order, int amount) {}
