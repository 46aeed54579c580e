package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.time.SystemTime;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;

/** In a WAR, closing the last context pauses probes and unregisters the MBeans. */
class ResumedUpkeepTest {
    @Test
    void nextContext_endsThePause_beforeAnyCall() {
        SystemTime.pause();
        try (var context =
                SpringApplication.run(ReknitAutoConfiguration.class, "--spring.main.web-application-type=none")) {
            assertThat(context.isActive()).isTrue();
            assertThat(SystemTime.isPaused()).isFalse();
        } finally {
            SystemTime.resume();
        }
    }
}
