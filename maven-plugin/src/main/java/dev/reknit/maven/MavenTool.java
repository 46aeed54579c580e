package dev.reknit.maven;

import dev.reknit.weaver.project.BuildTool;
import java.util.function.Predicate;
import org.apache.maven.plugin.logging.Log;

/**
 * Reports to Maven's log.
 *
 * @param shouldLog selects the warnings to log
 */
record MavenTool(Log log, String version, Predicate<String> shouldLog) implements BuildTool {
    @Override
    public void warn(String line) {
        if (shouldLog.test(line)) {
            log.warn(line);
        }
    }

    @Override
    public void error(String line) {
        log.error(line);
    }

    @Override
    public void debug(String line, Throwable cause) {
        log.debug(line, cause);
    }

    @Override
    public String howToAdd(String artifact) {
        return "add to its pom.xml: <dependency><groupId>dev.reknit</groupId><artifactId>" + artifact
                + "</artifactId><version>" + version + "</version></dependency>";
    }
}
