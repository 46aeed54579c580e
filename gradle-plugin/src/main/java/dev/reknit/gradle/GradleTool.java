package dev.reknit.gradle;

import dev.reknit.weaver.project.BuildTool;
import org.gradle.api.logging.Logger;

/** Reports to Gradle's log. */
record GradleTool(Logger log) implements BuildTool {
    @Override
    public void warn(String line) {
        log.warn("warning: {}", line);
    }

    @Override
    public void error(String line) {
        log.error("error: {}", line);
    }

    @Override
    public void debug(String line, Throwable cause) {
        log.info(line, cause);
    }

    @Override
    public String howToAdd(String artifact) {
        return "add to its dependencies: implementation(\"dev.reknit:" + artifact + ":"
                + GradleTool.class.getPackage().getImplementationVersion() + "\")";
    }
}
