package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A journaled call writes an external value into an object that cannot log its changes. */
class CopiedValuesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final ThreadLocal<Integer> STAMP = new ThreadLocal<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Place {
        BUILDER,
        BUILDER_IN_A_MAP,
        BUFFER,
        DATE
    }

    @Checkpointed(name = "minutes", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    @SuppressWarnings({"JavaUtilDate", "JdkObsolete"}) // The subject of the test.
    static final class Minutes {
        private final StringBuilder text = new StringBuilder("at ");
        private final Map<String, StringBuilder> topics = new HashMap<>(Map.of("a", new StringBuilder()));
        private final StringBuffer buffer = new StringBuffer();
        private final Date date = Date.from(Instant.EPOCH);

        @Journaled
        void write(Place place) {
            int now = STAMP.get();
            switch (place) {
                case BUILDER -> text.append(now);
                case BUILDER_IN_A_MAP -> Objects.requireNonNull(topics.get("a")).append(now);
                case BUFFER -> buffer.append(now);
                case DATE -> date.setTime(now);
            }
        }

        @Journaled
        void open(String topic) {
            topics.put(topic, new StringBuilder());
        }

        @Journaled
        void say(String topic) {
            Objects.requireNonNull(topics.get(topic)).append(topic);
        }
    }

    @ParameterizedTest
    @EnumSource
    void differentValue_isReportedAsDivergence(Place place) {
        World world = new World(disk);
        STAMP.set(100);
        new Minutes().write(place);
        world.crash(disk, NOTHING_UNSAFE_KEPT);

        assertThat(divergedAt(100)).isEmpty();
        assertThat(divergedAt(101)).containsExactly("Minutes.write(Place)");
    }

    @Test
    void buildersCreatedByOneCallAndChangedByAnother_neverDiverge() {
        for (int process = 0; process < 4; process++) {
            World world = new World(disk);
            Minutes minutes = new Minutes();
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            minutes.open("topic " + process);
            for (int each = 0; each <= process; each++) {
                minutes.say("topic " + each);
                minutes.text.append('!');
                Objects.requireNonNull(minutes.topics.get("topic " + each)).append('?');
                minutes.say("topic " + each);
            }
            world.crash(disk, NOTHING_UNSAFE_KEPT);
        }
        assertThat(divergedAt(0)).isEmpty();
    }

    private List<String> divergedAt(int stamp) {
        STAMP.set(stamp);
        return World.diverging(disk, Minutes::new);
    }
}
