package dev.reknit.releases;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The fixtures of one release. */
record Release(Path folder) {
    /** The runtime of this build, and the application as this build wove it. */
    static final String THIS_BUILD = System.getProperty("java.class.path");

    /** The releases for the fixtures that 965233e2 already had. Later releases repeat them under {@code reknit.slow}. */
    static List<Release> all() throws IOException, URISyntaxException {
        return frozen().stream()
                .filter(each -> each.has("store"))
                .filter(each -> Boolean.getBoolean("reknit.slow") || !each.has("histories"))
                .toList();
    }

    static List<Release> frozen() throws IOException, URISyntaxException {
        try (Stream<Path> folders = Files.list(Path.of(
                Objects.requireNonNull(Release.class.getResource("/releases")).toURI()))) {
            return folders.sorted().map(Release::new).toList();
        }
    }

    /** The releases that have packs and workflows. */
    static List<Release> sinceFormat4() throws IOException, URISyntaxException {
        return all().stream().filter(each -> !each.toString().equals("3702339")).toList();
    }

    static List<Release> since965233e2() throws IOException, URISyntaxException {
        return sinceFormat4().stream()
                .filter(each -> !each.toString().equals("a733de17"))
                .toList();
    }

    static List<Release> since5b2a88de() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("histories")).toList();
    }

    static List<Release> sinceCbcd321e() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("batches")).toList();
    }

    static List<Release> withShelves() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("shelves")).toList();
    }

    static List<Release> withQueues() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("queues")).toList();
    }

    static List<Release> withStockroom() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("stockroom")).toList();
    }

    static List<Release> withDeletion() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("deletion")).toList();
    }

    static List<Release> withFaults() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("faults")).toList();
    }

    static List<Release> withInvoices() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("invoices")).toList();
    }

    static List<Release> withRoster() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("roster")).toList();
    }

    static List<Release> withSuspect() throws IOException, URISyntaxException {
        return frozen().stream().filter(each -> each.has("suspect")).toList();
    }

    static List<Release> recent() throws IOException, URISyntaxException {
        return Boolean.getBoolean("reknit.slow") ? all() : sinceFormat4();
    }

    private boolean has(String fixture) {
        return Files.exists(folder.resolve(fixture + ".zip"));
    }

    /** Returns a value that the release printed before it was killed. */
    String expected(String name) throws IOException {
        return String.join("\n", Files.readAllLines(folder.resolve(name + ".txt")));
    }

    void unpack(String name, Path target) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(folder.resolve(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(target.resolve(entry.getName()));
                } else {
                    Files.copy(zip, target.resolve(entry.getName()));
                }
            }
        }
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
