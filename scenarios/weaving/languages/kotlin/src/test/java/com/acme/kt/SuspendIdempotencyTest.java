package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SuspendIdempotencyTest extends CoroutineFixture {
    @Test
    void enclosingFunction_isRetriedOnlyBeforeTheCharge() {
        Server stock = new Server("fail", "tea", "fail");
        Server payments = new Server("paid");

        assertThat(after(1000, start(next -> offers.checkout(stock, payments, next))))
                .isSameAs(stock.getBusy());
        assertThat(stock.getAttempts()).isEqualTo(3);
        assertThat(payments.getAttempts()).isEqualTo(1);
    }
}
