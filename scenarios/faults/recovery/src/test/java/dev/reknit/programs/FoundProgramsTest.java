package dev.reknit.programs;

import dev.reknit.programs.Leg.End;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Regression tests: short programs that once lost data, each for a different cause. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class FoundProgramsTest {
    private static final String RELEASE = "release ";

    private final Program program = Version.OF_THIS_BUILD.plain().everyday();
    private final TreeSet<Integer> objects = new TreeSet<>();
    private final List<Leg> legs = new ArrayList<>();

    /**
     * Adds a run of the application, which ends as given. Each operation takes three arguments: its text in the sample
     * program, and the two numbers from which its placeholders, such as {@code %a}, are filled.
     */
    private FoundProgramsTest run(End end, Object... uses) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < uses.length; i += 3) {
            steps.add(step((String) uses[i], (int) uses[i + 1], (int) uses[i + 2]));
        }
        legs.add(new Leg(steps, end, 1, 0, 0));
        return this;
    }

    private Step step(String text, int a, int b) {
        for (int object = 0; object < program.objects(); object++) {
            if (text.startsWith(RELEASE) && program.made(object).contains(text.substring(RELEASE.length()) + " =")) {
                return new Step(0, object, Step.RELEASE, a, b);
            }
            List<Program.Use> uses = program.uses(object);
            int use = IntStream.range(0, uses.size())
                    .filter(each -> uses.get(each).text().equals(text))
                    .findFirst()
                    .orElse(-1);
            if (use >= 0) {
                objects.add(object);
                objects.addAll(program.needs(object));
                return new Step(0, object, use, a, b);
            }
        }
        throw new IllegalArgumentException("nobody does " + text);
    }

    Version version() {
        return Version.OF_THIS_BUILD;
    }

    /** Executes the runs in order, and fails if the trial finds a difference. */
    private void isRight() throws Throwable {
        Trial.run(version(), new Plan(List.copyOf(objects), legs));
    }

    @Test
    void callThatNeedsAService_isRecoveredByAStartWithoutIt() throws Throwable {
        Step quote = step("auction.quote(%s);", 1, 2);
        int seed = Trial.OFTEN_DOWN - 1; // In the next start, services are down at first.
        legs.add(new Leg(List.of(quote), End.KILLED, seed, 0, 0));
        isRight();
    }

    @Test
    void arrayOfTheStateAsArgument_keepsItsIdentity() throws Throwable {
        run(End.KILLED, "diary.work(diary.hours(%a));", 1, 0).isRight();
    }

    @Test
    void mutableTextOfTheStateAsArgument_isRolledBackByAFailedCall() throws Throwable {
        String note = "garage.note(garage.car(%a).notes, %t);";
        run(End.KILLED, "garage.buy(1);", 0, 0, note, 0, 4, note, 0, 4, "garage.buy(1);", 0, 0)
                .isRight();
    }

    @Test
    void arrayCreatedByACall_keepsItsIdentityAsTheNextCallsArgument() throws Throwable {
        run(End.KILLED, "diary.work(new int[] {%a, %b});", 2, 3, "diary.work(diary.hours(%a));", 1, 0)
                .isRight();
    }

    @Test
    void arrayCreatedByACallAndChangedOutside_isSavedWithTheNextCall() throws Throwable {
        run(
                        End.KILLED,
                        "diary.work(new int[] {%a, %b});",
                        2,
                        3,
                        "diary.hours(%a)[0] += %b;",
                        1,
                        4,
                        "diary.know(%s, %b);",
                        1,
                        1)
                .isRight();
    }

    @Test
    void arraysOfManyObjectsChangedOutside_areSavedWithTheNextCall() throws Throwable {
        String grow = "plot.grow(30);";
        String increase = "for (Plot.Row each : plot.rows()) each.cells[%a % 3]++;";
        run(End.KILLED, grow, 0, 0, grow, 0, 0, grow, 0, 0, increase, 1, 0, "plot.save();", 0, 0)
                .run(End.KILLED, increase, 1, 0, "plot.save();", 0, 0)
                .isRight();
    }

    @Test
    void appendedText_isSavedWithTheNextCall() throws Throwable {
        run(
                        End.KILLED,
                        "game.join(new Game.Human());",
                        0,
                        0,
                        "if (game.player(%a) instanceof Human human) human.name.append(%t);",
                        2,
                        0,
                        "game.back();",
                        0,
                        0)
                .isRight();
    }

    /** The checkpoint in the journal is newer than the last file, but lacks the change that follows it. */
    @Test
    void dateChangedAfterACheckpointInTheLog_isSavedWhenTheObjectIsReleased() throws Throwable {
        String work = "diary.work(diary.hours(%a));";
        String feel = "diary.feel(Mood.values()[%b % 2], %a);";
        run(End.CLEANLY, feel, 1, 0)
                .run(End.KILLED, work, 1, 0, work, 1, 0, feel, 1, 0)
                .run(End.KILLED, "diary.seen().setTime(%b);", 0, 5, "release diary", 0, 0)
                .isRight();
    }

    /** Each object's checkpoint makes the earlier journal obsolete, so the next run finds none of its records there. */
    @Test
    void changeAfterTheLastCheckpoint_isSavedWithTheNextCall_althoughTheLogWasPruned() throws Throwable {
        run(
                        End.CLEANLY,
                        "catalog.set(%s, %b);",
                        0,
                        3,
                        "north.open(%s, %b % 2 == 0);",
                        0,
                        3,
                        "north.transfer(%s, %t, 6000);",
                        2,
                        0,
                        "north.close(%s);",
                        0,
                        0,
                        "diary.work(diary.hours(%a));",
                        2,
                        0)
                .run(End.KILLED, "catalog.rates().put(%s, %b);", 4, 1, "catalog.set(%s, %b);", 0, 0)
                .isRight();
    }
}
