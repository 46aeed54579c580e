package dev.reknit.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Codes and values pass unchanged through records that hold them in one string. */
class NoticeTest {
    @Test
    void copyFromComponents_hasTheSameKindCodeAndFailure() {
        IOException full = new IOException("disk full");
        StoreEvent.Noticed event = StoreCode.BACKUP_FAILED.at("/data", "default", "/mnt/b", full);
        StoreEvent.Noticed copy = new StoreEvent.Noticed(event.where(), event.what(), event.failure());
        assertThat(copy.kind()).isEqualTo(Kind.STORE_NOTICED);
        assertThat(copy.eventCode()).isEqualTo(StoreCode.BACKUP_FAILED);
        assertThat(copy.failure()).isSameAs(full);
    }

    @Test
    void awkwardValues_keepTheirTypeAndContent() {
        for (Object each : List.of(
                "",
                "007",
                Long.MIN_VALUE,
                "C:\\new\\",
                "a\" store=\"b",
                " code=GAVE_UP",
                "$1 {} ä\u2028",
                "\"\\ x".repeat(50_000))) {
            assertThat(Events.values(StoreCode.SHIPPING_RESUMED.at("/data", "default", each)))
                    .containsEntry("code", "SHIPPING_RESUMED")
                    .containsEntry("store", "default")
                    .containsEntry("site", each);
        }
    }

    @Test
    void freeText_keepsItsKindLevelAndFields() {
        String head = "backup failed code=BACKUP_FAILED";
        for (String each :
                List.of("", "disk is slow", head + "_TWICE", head + " a=\"", head + " a=" + "9".repeat(30))) {
            Event event = new StoreEvent.Noticed("/data", each, new IOException());
            assertThat(event.severity()).isEqualTo(Severity.WARN);
            assertThat(Events.values(event))
                    .isEqualTo(Map.of(
                            "code", "STORE_NOTICED", "where", "/data", "what", each, "failure", "java.io.IOException"));
        }
    }

    private record HTTPCallFailed(String topic, Severity severity, String message, int code) implements ExtensionEvent {
        @Override
        public void fields(Fields to) {
            to.put("code", code);
        }
    }

    @Test
    void applicationEventWithAFieldNamedCode_keepsIt() {
        assertThat(Events.line(new HTTPCallFailed("http", Severity.WARN, "call failed", 503)))
                .isEqualTo("call failed eventCode=HTTP_CALL_FAILED code=503");
    }
}
