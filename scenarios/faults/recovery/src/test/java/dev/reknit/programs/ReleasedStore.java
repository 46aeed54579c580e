package dev.reknit.programs;

import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Writes the stores that {@link ReleasedTest} opens. Each object has a full checkpoint, an increment and later calls,
 * some of which threw; one class was renamed in between. It was run once, with the runtime and classes of the first
 * release.
 */
final class ReleasedStore {
    static final String STATES = "states.txt";

    /** The operations that this version could not journal: elements as arguments, and changes by other threads. */
    private static final Pattern NOT_IN_ITS_LOG =
            Pattern.compile("held|[.](order|task|person|account|hours)[(]|^(meters[.](add|note|spread|count))");

    private static final int NUMBERS = 5;

    /** The variants of the store. */
    enum Form {
        PLAIN(FolderStoreSettings.DEFAULTS),
        COMPRESSED(FolderStoreSettings.DEFAULTS.withCompression(true)),
        ENCRYPTED(FolderStoreSettings.DEFAULTS.withCompression(true).withKeys(new Keys()));

        final FolderStoreSettings settings;

        Form(FolderStoreSettings settings) {
            this.settings = settings.withLog(settings.log().withSegmentBytes(32 << 10));
        }
    }

    /** Provides a fixed, public key. */
    private static final class Keys implements KeyProvider {
        @Override
        public String currentId() {
            return "golden";
        }

        @Override
        public SecretKey key(String id) {
            byte[] secret = new byte[32];
            Arrays.fill(secret, (byte) 7);
            return new SecretKeySpec(secret, "HmacSHA256");
        }
    }

    private ReleasedStore() {}

    /** The arguments are the woven classes and the target folder. */
    public static void main(String[] arguments) throws Exception {
        Classes woven = Classes.in(Path.of(arguments[0]));
        for (Form form : Form.values()) {
            SimulatedDisk disk = new SimulatedDisk();
            List<String> states = new ArrayList<>();
            states.addAll(write(woven.everyday(), everydays(woven), disk, form, 2));
            write((Program) woven.make("everyday.Moves"), List.of(0), disk, form, 1);
            states.addAll(write((Program) woven.make("everyday.Moves"), List.of(1), disk, form, 1));
            Path folder =
                    Files.createDirectories(Path.of(arguments[1], form.name().toLowerCase(java.util.Locale.ROOT)));
            for (Map.Entry<String, byte[]> each : disk.files().entrySet()) {
                if (!each.getKey().equals("lock") && !each.getKey().endsWith(".tmp")) {
                    Path unused = Files.write(folder.resolve(each.getKey()), each.getValue());
                }
            }
            Path unused = Files.write(folder.resolve(STATES), states, StandardCharsets.UTF_8);
        }
    }

    private static List<Integer> everydays(Classes classes) {
        return IntStream.range(0, classes.everyday().objects()).boxed().toList();
    }

    /** Makes a run that ends without a clean shutdown. */
    private static List<String> write(
            Program program, List<Integer> objects, SimulatedDisk disk, Form form, int checkpoints) throws Exception {
        Run run = new Run(program, disk, form.settings);
        try (run) {
            run.start(objects);
            for (int i = 0; i <= checkpoints; i++) {
                List<Step> steps = new ArrayList<>();
                for (int object : objects) {
                    steps.addAll(steps(program, object, i));
                    if (i < checkpoints) {
                        steps.add(new Step(0, object, Step.CHECKPOINT, 0, 0));
                    }
                }
                run.play(steps);
            }
            return objects.stream().map(each -> run.states(objects).get(each)).toList();
        } finally {
            run.crash(2); // Only the process crashes.
        }
    }

    /** Every operation once before the first checkpoint, and afterwards those that this version handled correctly. */
    private static List<Step> steps(Program program, int object, int round) {
        List<Step> steps = new ArrayList<>();
        for (int use = 0; use < program.uses(object).size(); use++) {
            Program.Use each = program.uses(object).get(use);
            if (round == 0 && !each.text().contains("parts()") || isInItsLog(each)) {
                steps.add(new Step(0, object, use, (use + round) % NUMBERS, (use + 2 * round) % NUMBERS));
            }
        }
        return steps;
    }

    private static boolean isInItsLog(Program.Use use) {
        return use.isJournaled() && !NOT_IN_ITS_LOG.matcher(use.text()).find();
    }

    /** Returns a disk with the files of a folder. */
    static SimulatedDisk disk(Path folder) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path each : files.toList()) {
                if (!each.endsWith(STATES)) {
                    disk.put(each.getFileName().toString(), Files.readAllBytes(each));
                }
            }
        }
        return disk;
    }
}
