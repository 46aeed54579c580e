package dev.reknit.agent;

import dev.reknit.weaver.track.Survey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The class folders of the option {@code scan}, which are read in advance so that load order does not matter. */
record FolderScan(Options options) {
    private static final String SUFFIX = ".class";

    /** Returns whether a folder has the class with an internal name. */
    boolean contains(String name) {
        for (Path each : options.scan()) {
            if (new File(each.toFile(), name.concat(SUFFIX)).isFile()) {
                return true;
            }
        }
        return false;
    }

    /** Runs a survey over the present contents of all folders. */
    void run(Survey survey) throws IOException {
        for (Path each : options.scan()) {
            add(each.toFile(), "", survey);
        }
        survey.finish();
    }

    private void add(File folder, String prefix, Survey survey) throws IOException {
        File[] files = folder.listFiles();
        for (File each : files == null ? new File[0] : files) {
            String path = prefix.concat(each.getName());
            if (each.isDirectory()) {
                add(each, path.concat("/"), survey);
            } else if (path.endsWith(SUFFIX) && options.covers(path.substring(0, path.length() - SUFFIX.length()))) {
                try {
                    survey.add(Files.readAllBytes(each.toPath()));
                } catch (NoSuchFileException deleted) {
                    // A compiler has removed the class since the folder was listed.
                }
            }
        }
    }
}
