package com.acme;

import java.math.BigDecimal;

/** An order of a customer. */
public record Order(String item, long amount, BigDecimal price) {}
