package dev.reknit.samples.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoadBalancerTest {
    @Test
    void serversFail_noClientCallFails() throws Exception {
        assertThat(LoadBalancer.run(250)).isZero();
    }
}
