package dev.reknit.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.ValueDescriptor;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contents of a JFR recording. Each test examines records that no other test writes. */
@Tag("integration")
class JfrListenerTest {
    private static final Site SITE = new Site(JfrListenerTest.class, "fetch(String)");

    private final JfrListener listener = new JfrListener();

    @TempDir
    Path folder;

    @Test
    void recording_hasEachValueInItsOwnType() throws IOException {
        RecordedEvent written = recorded(new Event.AttemptFailed(SITE, 2, 4, 5_000_000, new IOException("no\nroute")));
        assertThat(written.getEventType().getName()).isEqualTo("dev.reknit.AttemptFailed");
        assertThat(written.getEventType().getLabel()).isEqualTo("Attempt failed");
        assertThat(written.getEventType().getDescription()).isEqualTo(Kind.ATTEMPT_FAILED.message());
        assertThat(written.getEventType().getCategoryNames()).containsExactly("Reknit", "Retry");
        assertThat(written.getString("site")).isEqualTo("JfrListenerTest.fetch(String)");
        assertThat(written.getClass("owner").getName()).isEqualTo(JfrListenerTest.class.getName());
        assertThat(written.getInt("attempt")).isEqualTo(2);
        assertThat(written.getDuration("delay")).isEqualTo(Duration.ofMillis(5));
        assertThat(written.getString("failure")).isEqualTo("java.io.IOException: no route");
        assertThat(written.getClass("failureClass").getName()).isEqualTo("java.io.IOException");
        assertThat(written.getStackTrace()).isNull();
        assertThat(written.getThread().getJavaName())
                .isEqualTo(Thread.currentThread().getName());
    }

    @Test
    void resultNotAccepted_hasNoFailure() throws IOException {
        RecordedEvent written = recorded(new Event.GaveUp(SITE, 4, "no attempt left", null));
        assertThat(written.getString("failure")).isNull();
        assertThat(written.getClass("failureClass")).isNull();
        assertThat(written.getString("reason")).isEqualTo("no attempt left");
    }

    /** An event that an application defines for itself. */
    private record Hidden(String cache, int code, long tookNanos) implements ExtensionEvent {
        @Override
        public String topic() {
            return "cache";
        }

        @Override
        public Severity severity() {
            return Severity.DEBUG;
        }

        @Override
        public String message() {
            return "not in the cache";
        }

        @Override
        public void fields(Fields to) {}
    }

    @Test
    void recordThatIsNotPublic_isRecordedByTheNameOfItsClass() throws IOException {
        RecordedEvent written = recorded(new Hidden("prices", 404, 1_000_000), Hidden.class.getName());
        assertThat(written.getInt("code")).isEqualTo(404);
        assertThat(written.getString("eventCode")).isEqualTo("HIDDEN");
        assertThat(written.getString("cache")).isEqualTo("prices");
        assertThat(written.getDuration("took")).isEqualTo(Duration.ofMillis(1));
    }

    @Test
    void storeNotice_hasItsCode() throws IOException {
        RecordedEvent written = recorded(StoreCode.SHIPPING_RESUMED.at("/data", "default", "/mnt/site"));
        assertThat(written.getString("code")).isEqualTo("SHIPPING_RESUMED");
    }

    @Test
    void noRecording_listenerWantsNoEvents() {
        assertThat(listener.wants(Event.FallbackUsed.class)).isFalse();
    }

    @Test
    void recordingWithTheEventsDisabled_listenerWantsNoEvents() {
        try (Recording recording = new Recording()) {
            recording.disable("dev.reknit.FailedOver");
            recording.start();
            assertThat(listener.wants(Event.FailedOver.class)).isFalse();
            recording.enable("dev.reknit.FailedOver");
            assertThat(listener.wants(Event.FailedOver.class)).isTrue();
        }
    }

    @Test
    void everyEvent_canBeRecorded() {
        try (Recording recording = new Recording()) {
            recording.start();
            records(Event.class).forEach(each -> {
                assertThatCode(() -> listener.wants(each)).as(each.getName()).doesNotThrowAnyException();
                assertThat(JfrType.name(each)).isNotEmpty();
            });
        }
    }

    @Test
    void fields_haveLabels() throws IOException {
        List<ValueDescriptor> fields =
                recorded(new Event.CallRecovered(SITE, 2)).getEventType().getFields();
        Set<String> ofTheRecorder = Set.of("startTime", "duration", "eventThread", "stackTrace", "call");
        assertThat(fields)
                .filteredOn(each -> !ofTheRecorder.contains(each.getName()))
                .extracting(ValueDescriptor::getLabel)
                .containsExactly("Site", "Owner", "Attempts", "Event code");
    }

    private RecordedEvent recorded(Event event) throws IOException {
        return recorded(event, "dev.reknit." + JfrType.name(event.getClass()));
    }

    private RecordedEvent recorded(Event event, String name) throws IOException {
        Path file = folder.resolve("recording.jfr");
        try (Recording recording = new Recording()) {
            recording.enable(name);
            recording.start();
            assertThat(listener.wants(event.getClass())).isTrue();
            listener.on(event);
            recording.stop();
            recording.dump(file);
        }
        List<RecordedEvent> found = RecordingFile.readAllEvents(file).stream()
                .filter(each -> each.getEventType().getName().equals(name))
                .toList();
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    /** Returns the event classes of the runtime. */
    static Stream<Class<? extends Event>> records(Class<? extends Event> root) {
        if (root == ExtensionEvent.class) {
            return Stream.of();
        }
        return root.isRecord()
                ? Stream.of(root)
                : Stream.of(root.getPermittedSubclasses()).flatMap(each -> records(each.asSubclass(Event.class)));
    }
}
