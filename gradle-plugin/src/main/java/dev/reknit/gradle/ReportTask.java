package dev.reknit.gradle;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import org.gradle.api.DefaultTask;
import org.gradle.api.file.ConfigurableFileCollection;
import org.gradle.api.tasks.InputFiles;
import org.gradle.api.tasks.TaskAction;
import org.gradle.api.tasks.UntrackedTask;

/** Prints the weave reports of all source sets. */
@UntrackedTask(because = "It only prints")
public abstract class ReportTask extends DefaultTask {
    /** The text reports. */
    @InputFiles
    public abstract ConfigurableFileCollection getReports();

    /** Prints each report under its file name. */
    @TaskAction
    public void print() throws IOException {
        for (File each : getReports()) {
            getLogger().quiet("{}\n{}", each.getName(), Files.readString(each.toPath()));
        }
    }
}
