package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Locale;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Calls that are replayed with a different time zone and locale. */
@Isolated
class RegionTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Locale locale = Locale.getDefault();
    private final TimeZone zone = TimeZone.getDefault();

    @Checkpointed(name = "diary", journal = JournalMode.CALLS)
    static final class Diary extends Shelf {
        Diary() {
            super("main");
        }

        @Journaled
        void note(String text) {
            things().put(
                            text,
                            text.toUpperCase()
                                    + "I".toLowerCase()
                                    + String.format(" %.1f ", 1.5)
                                    + ZonedDateTime.now().getZone()
                                    + TimeZone.getDefault().getID()
                                    + Locale.getDefault()
                                    + Calendar.getInstance().getFirstDayOfWeek());
        }
    }

    @AfterEach
    void goHome() {
        Locale.setDefault(locale);
        TimeZone.setDefault(zone);
    }

    private static void goTo(String language, String city) {
        Locale.setDefault(Locale.forLanguageTag(language));
        TimeZone.setDefault(TimeZone.getTimeZone(city));
    }

    @Test
    void callsReplayedInAnotherRegion_behaveAsInTheOriginalOne() {
        World before = new World(disk);
        Diary diary = new Diary();
        goTo("tr-TR", "Asia/Tokyo");
        diary.note("title");
        diary.note("again");
        goTo("en-US", "America/Lima");
        diary.note("island");
        String then = diary.toString();
        assertThat(then).contains("T\u0130TLE\u0131 1,5 Asia/Tokyo").contains("ISLANDi 1.5 America/Lima");
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        goTo("de-DE", "Europe/Berlin");
        try (World after = new World(disk)) {
            assertThat(new Diary()).hasToString(then);
            assertThat(after.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }
}
