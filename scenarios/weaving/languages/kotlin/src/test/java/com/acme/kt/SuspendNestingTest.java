package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.kt.Launcher.Call;
import dev.reknit.BulkheadException;
import org.junit.jupiter.api.Test;

class SuspendNestingTest extends CoroutineFixture {
    @Test
    void callAfterASuspension_belongsToTheEnclosingCall_andOtherCoroutinesDoNot() {
        NestedOffers nested = new NestedOffers();
        Server server = new Server("wait", "cake");
        Call outer = start(next -> nested.outer(server, next));

        assertThat(after(0, start(next -> nested.inner(new Server("tea"), next))))
                .isInstanceOf(BulkheadException.class);
        server.open();
        assertThat(after(0, outer)).isEqualTo("tea and cake");
    }
}
