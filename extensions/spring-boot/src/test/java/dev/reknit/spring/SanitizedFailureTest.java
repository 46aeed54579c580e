package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.time.SystemTime;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.SecurityContext;

/** The events endpoint shows only the class of a failure to a user who may not see values. */
class SanitizedFailureTest {
    @Test
    void failureHasACauseButNoMessage_itsClassIsShown() {
        RecentEvents events = new RecentEvents(1);
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.add(events);
        environment.publish(
                RuntimeCode.LEASE_RENEWAL_FAILED.with(new Exception(null, new UnknownHostException("internal"))));
        assertThat(new ReknitEventsEndpoint(events, any -> false)
                        .events(SecurityContext.NONE, null, null, null)
                        .get("events"))
                .map(each -> each.values().get("failure"))
                .containsExactly("java.lang.Exception");
    }
}
