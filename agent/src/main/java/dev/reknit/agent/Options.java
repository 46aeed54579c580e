package dev.reknit.agent;

import dev.reknit.agent.log.LogMode;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.weaver.ClassNamePattern;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The agent's options: {@code key=value,key=value} on the command line, or else the system properties
 * {@code reknit.agent.key}. Invalid options are ignored, and listed in {@link #mistakes}.
 *
 * @param log where events go
 * @param include patterns of class names; empty for all
 * @param exclude patterns of class names that are not woven, even if they are included
 * @param state patterns of the classes that belong to the application, in whatever jar or folder they are
 * @param library patterns of the classes of the libraries to weave
 * @param rules rule files, which precede those that the agent finds by itself
 * @param tracking whether classes record the changes of checkpointed calls in the undo log
 * @param report the file for the weave report, which is written at exit; null for none
 * @param scan the class folders to search for state classes; empty for the default of {@link ClassScan}
 * @param mistakes one message for each invalid option
 */
record Options(
        LogMode log,
        List<ClassNamePattern> include,
        List<ClassNamePattern> exclude,
        List<ClassNamePattern> state,
        List<ClassNamePattern> library,
        List<Path> rules,
        boolean tracking,
        @Nullable Path report,
        List<Path> scan,
        List<String> mistakes) {
    private static final String ALLOWED = "log, include, exclude, rules, tracking, report, scan, state, library";
    private static final String PROPERTY = "reknit.agent.";

    // Parses the options. Uses plain loops, because the first use of a stream or lambda slows down start-up.
    static Options parse(@Nullable String arguments, Properties properties) {
        Builder options = new Builder();
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            if (key.startsWith(PROPERTY) && !key.equals(Startup.SELF_ATTACHED) && !key.equals(Startup.ATTACHED)) {
                options.setAll(key.substring(PROPERTY.length()), properties.getProperty(key));
            }
        }
        if (arguments != null && !arguments.isEmpty()) {
            Builder explicit = new Builder();
            for (String each : arguments.split(",")) {
                int equals = each.indexOf('=');
                if (equals < 0) {
                    explicit.set(each.trim(), "");
                } else {
                    explicit.set(
                            each.substring(0, equals).trim(),
                            each.substring(equals + 1).trim());
                }
            }
            options.override(explicit);
        }
        return options.build();
    }

    /** Returns whether a class may be woven as the application's. Its name may have dots or slashes. */
    boolean covers(String name) {
        return !isLibrary(name) && isIncluded(name);
    }

    /** Returns whether the option {@code library} selects a class that is not excluded. */
    boolean isLibrary(String name) {
        return !library.isEmpty() && ClassNamePattern.select(name, library, exclude);
    }

    private boolean isIncluded(String name) {
        return (include.isEmpty() && exclude.isEmpty()) || ClassNamePattern.select(name, include, exclude);
    }

    /** Returns whether the option {@code state} declares a class to be the application's. */
    boolean isState(String name) {
        return !state.isEmpty() && ClassNamePattern.select(name, state, List.of());
    }

    /** Returns the patterns that have matched no class so far. */
    List<String> unmatched() {
        List<String> found = new ArrayList<>();
        for (ClassNamePattern each : include) {
            if (!each.isUsed()) {
                found.add("include=".concat(each.toString()));
            }
        }
        for (ClassNamePattern each : exclude) {
            if (!each.isUsed()) {
                found.add("exclude=".concat(each.toString()));
            }
        }
        for (ClassNamePattern each : state) {
            if (!each.isUsed() && !each.toString().equals("none")) {
                found.add("state=".concat(each.toString()));
            }
        }
        for (ClassNamePattern each : library) {
            if (!each.isUsed()) {
                found.add("library=".concat(each.toString()));
            }
        }
        return found;
    }

    private static final class Builder {
        private final List<ClassNamePattern> include = new ArrayList<>();
        private final List<ClassNamePattern> exclude = new ArrayList<>();
        private final List<ClassNamePattern> state = new ArrayList<>();
        private final List<ClassNamePattern> library = new ArrayList<>();
        private final List<Path> rules = new ArrayList<>();
        private final List<Path> scan = new ArrayList<>();
        private final List<String> mistakes = new ArrayList<>();
        private @Nullable LogMode log;
        private @Nullable Boolean tracking;
        private @Nullable Path report;

        void setAll(String key, String values) {
            for (String each : values.split(",")) {
                set(key, each.trim());
            }
        }

        void set(String key, String value) {
            switch (key) {
                case "log" -> setLog(value);
                case "include" -> addPattern(include, key, value);
                case "exclude" -> addPattern(exclude, key, value);
                case "state" -> addPattern(state, key, value);
                case "library" -> addPattern(library, key, value);
                case "rules" -> addRules(value);
                case "tracking" -> setTracking(value);
                case "report" -> setReport(value);
                case "scan" -> addScan(value);
                default -> mistakes.add("unknown agent option \"" + key + "\"; allowed: " + ALLOWED);
            }
        }

        private void setLog(String value) {
            switch (value) {
                case "on" -> log = LogMode.ON;
                case "debug" -> log = LogMode.DEBUG;
                case "off" -> log = LogMode.OFF;
                default -> mistakes.add("agent option log = \"" + value + "\"; allowed: on, debug, off");
            }
        }

        private void addPattern(List<ClassNamePattern> patterns, String key, String value) {
            if (value.isEmpty()) {
                mistakes.add("agent option " + key + " is empty; allowed: a pattern such as com.acme.*");
            } else {
                patterns.add(ClassNamePattern.of(value));
            }
        }

        private void addRules(String value) {
            if (value.isEmpty()) {
                mistakes.add("agent option rules is empty; allowed: the name of a file");
            } else {
                Path file = file("rules", value);
                if (file != null) {
                    rules.add(file);
                }
            }
        }

        private void addScan(String value) {
            Path folder = file("scan", value);
            if (folder != null && folder.toFile().isDirectory()) {
                scan.add(folder);
            } else if (folder != null) {
                mistakes.add("agent option scan = \"" + value + "\"; allowed: an existing folder of classes");
            }
        }

        private void setTracking(String value) {
            switch (value) {
                case "true" -> tracking = true;
                case "false" -> tracking = false;
                default -> mistakes.add("agent option tracking = \"" + value + "\"; allowed: true, false");
            }
        }

        private void setReport(String value) {
            if (value.isEmpty()) {
                mistakes.add("agent option report is empty; allowed: the name of a file, .json for JSON");
            } else {
                report = file("report", value);
            }
        }

        private @Nullable Path file(String key, String value) {
            try {
                return Locations.path(value);
            } catch (IllegalArgumentException rejected) {
                mistakes.add("agent option " + key + " = " + rejected.getMessage());
                return null;
            }
        }

        void override(Builder other) {
            log = other.log == null ? log : other.log;
            tracking = other.tracking == null ? tracking : other.tracking;
            report = other.report == null ? report : other.report;
            replace(include, other.include);
            replace(exclude, other.exclude);
            replace(state, other.state);
            replace(library, other.library);
            replace(rules, other.rules);
            replace(scan, other.scan);
            mistakes.addAll(other.mistakes);
        }

        private static <T> void replace(List<T> values, List<T> by) {
            if (!by.isEmpty()) {
                values.clear();
                values.addAll(by);
            }
        }

        Options build() {
            return new Options(
                    log == null ? LogMode.ON : log,
                    include,
                    exclude,
                    state,
                    library,
                    rules,
                    tracking == null || tracking,
                    report,
                    scan,
                    mistakes);
        }
    }
}
