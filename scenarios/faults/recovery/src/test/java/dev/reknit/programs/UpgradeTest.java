package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.programs.ReleasedStore.Form;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store of an earlier format with pending calls continues with redo records, wherever a crash interrupts that. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class UpgradeTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int ORDER_BOOK = 1;
    private static final int WAYS_OF_LOSS = 6;
    private static final Classes CLASSES = Version.OF_THIS_BUILD.woven();

    @ParameterizedTest
    @CsvSource({"released, PLAIN", "released, COMPRESSED", "released, ENCRYPTED", "3702339, PLAIN"})
    void pendingCalls_areReplayed_andTheStoreContinues(String release, Form form) throws Exception {
        Path folder = Path.of(UpgradeTest.class
                .getResource("/" + release + "/" + form.name().toLowerCase(Locale.ROOT))
                .toURI());
        List<String> states = Files.readAllLines(folder.resolve(ReleasedStore.STATES));
        for (int object = 0; object < states.size() - 1; object++) {
            Upgrade upgrade = new Upgrade(form, object);
            SimulatedDisk disk = ReleasedStore.disk(folder);
            List<String> expected = upgrade.run(disk, 0, 0);
            int operations = disk.operations();
            assertThat(expected.get(0)).isEqualTo(states.get(object));
            assertThat(upgrade.recoverWithoutServices(disk)).isEqualTo(expected.get(1));

            boolean crashes = SLOW || (object == ORDER_BOOK && form == Form.PLAIN);
            for (int at = 1; crashes && at <= operations; at += SLOW ? 1 : 5) {
                for (int loss = 0; loss < (SLOW && object == ORDER_BOOK ? WAYS_OF_LOSS : 1); loss++) {
                    upgrade.crashAndContinue(ReleasedStore.disk(folder), at, at + loss, expected);
                }
            }
        }
    }

    private record Upgrade(Form form, int object) {
        void crashAndContinue(SimulatedDisk disk, int at, int loss, List<String> expected) throws InterruptedException {
            boolean acknowledged = run(disk, at, loss).size() == 2;
            String where = this + " after a crash in operation " + at + ", " + disk.lastOperation();
            List<String> next = run(disk, 0, loss);
            assertThat(next.get(0)).as(where).isIn(expected.subList(acknowledged ? 1 : 0, 2));
            assertThat(recoverWithoutServices(disk)).as(where).isEqualTo(next.get(1));
        }

        /** Recovers, makes a call and crashes. Returns the states after the steps that were completed. */
        List<String> run(SimulatedDisk disk, int crashAt, int loss) throws InterruptedException {
            List<String> states = new ArrayList<>();
            disk.crashAt(crashAt);
            Run run = new Run(CLASSES.everyday(), disk, form.settings);
            try (run) {
                states.add(run.start(objects()).get(object));
                if (run.play(List.of(new Step(0, object, 0, 3, 4))).stream()
                        .anyMatch(each -> each.outcome() != Told.Outcome.UNKNOWN)) {
                    states.add(run.states(objects()).get(object));
                }
            } catch (RuntimeException failure) {
                if (!disk.isStruck()) {
                    throw failure;
                }
            } finally {
                run.crash(loss);
            }
            return states;
        }

        /** Fails if an old call that needs a service is still pending. */
        String recoverWithoutServices(SimulatedDisk disk) {
            Program program = CLASSES.everyday();
            program.servicesAreDown();
            Run run = new Run(program, disk, form.settings);
            try (run) {
                return run.start(objects()).get(object);
            } finally {
                run.crash(0);
            }
        }

        private List<Integer> objects() {
            List<Integer> all = new ArrayList<>(CLASSES.everyday().needs(object));
            all.add(object);
            return all;
        }
    }
}
