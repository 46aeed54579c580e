package com.acme;

/** The result of a step, whose field later versions of {@link Stuck} rename. */
class Quote {
    long amount = 5;
}
