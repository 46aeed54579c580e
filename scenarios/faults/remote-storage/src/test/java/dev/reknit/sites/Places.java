package dev.reknit.sites;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.sites.woven.Ledger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store, its site and its backup repository, on the kind of storage that a subclass provides. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
public abstract class Places {
    static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    @TempDir
    Path above;

    Site site;
    Site repository;
    Site store;
    private final List<Program> programs = new ArrayList<>();

    /** Returns a new, empty place. */
    protected String address() {
        return at("place-" + UUID.randomUUID()).toString();
    }

    @BeforeEach
    void open() {
        site = Site.at(address(), null);
        repository = Site.at(address(), null);
        store = Site.at(at("store").toString(), null);
    }

    @AfterEach
    void close() {
        programs.forEach(Program::close);
        site.close();
        repository.close();
    }

    Path at(String name) {
        return above.resolve(name);
    }

    Program start(String folder, String... more) {
        List<String> settings = new ArrayList<>(List.of("folder=" + at(folder), "segmentBytes=65536"));
        settings.addAll(List.of(more));
        programs.add(new Program("reknit.store.default.", settings));
        return programs.get(programs.size() - 1);
    }

    static Ledger ledger(Program program, String name) {
        return program.get(() -> new Ledger(name));
    }

    /** Runs the application for one call, and returns its notices. */
    String book(String name, String entry, String... settings) {
        Program program = start("store", settings);
        try (program) {
            ledger(program, name).book(entry);
        }
        return program.notices.toString();
    }

    /** Leaves the object "main" with one checkpoint, and nothing of it in the journal. */
    void checkpointOnly(String... settings) {
        try (Program program = start("store", settings)) {
            Ledger ledger = ledger(program, "main");
            ledger.note("precious");
            Checkpoints.checkpoint(ledger);
        }
        book("other", "first", settings);
    }

    List<String> entries(String folder, String name) {
        try (Program program = start(folder)) {
            return ledger(program, name).entries();
        }
    }

    Path write(String name, String text) throws IOException {
        Files.createDirectories(at(name).getParent());
        return Files.writeString(at(name), text);
    }

    static List<String> named(Site place, String suffix) throws IOException {
        return place.list().stream()
                .filter(each -> each.endsWith(suffix))
                .sorted()
                .toList();
    }

    /** Deletes a file, or flips a bit in its middle. */
    static void damage(Site place, String name, boolean lose) throws IOException {
        if (lose) {
            place.delete(name);
        } else {
            flip(place, name, 0.5);
        }
    }

    /** Flips a bit at a fraction of the content, before any trailing zeros. */
    static void flip(Site place, String name, double fraction) throws IOException {
        byte[] bytes = place.read(name);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        int at = (int) (end * fraction);
        while (at < end && bytes[at] == 0) { // Padding has no checksum.
            at++;
        }
        if (at < end) {
            bytes[at] ^= 1;
            place.replace(name, bytes);
        }
    }

    void copy(String from, String to) throws IOException {
        Files.createDirectory(at(to));
        for (String each : new ReadOnlyFolder(at(from)).list()) {
            Files.copy(at(from).resolve(each), at(to).resolve(each));
        }
    }
}
