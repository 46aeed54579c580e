package dev.reknit.runtime.store;

import java.io.IOException;

/** A seeded defect: files are fsynced only after they are renamed. */
final class LateForce {
    private LateForce() {}

    static void rename(Folder folder, String from, String to) throws IOException {
        folder.rename(from, to);
        try (DataFile file = folder.open(to)) {
            file.force();
        }
    }
}
