package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.state.StateWalk.Obstacle;
import dev.reknit.weaver.check.state.StateWalk.Step;
import dev.reknit.weaver.model.ClassModel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects and words the findings of a {@link StateWalk}. A message names the path from the root to a type, the
 * problem, and a remedy. Hidden steps, which are internal to a library, are not reported.
 */
final class ObstacleReport {
    private static final String IF_SERVICE = "only if the whole object is a service without data";

    /** Whether the state is written to a store, and not only captured for a rollback. */
    private final boolean isStored;

    private final List<Obstacle> obstacles = new ArrayList<>();
    /**
     * The declared type and remedy of each obstacle. A remedy names the field to change, so a field that the search
     * reaches on several paths is reported only for the shortest.
     */
    private final Set<String> reported = new HashSet<>();

    private final Map<String, String> withoutSerializer = new LinkedHashMap<>();
    /** The first step that has led to each library class, by internal name. */
    private final Map<String, Step> libraryClasses = new LinkedHashMap<>();

    ObstacleReport(boolean isStored) {
        this.isStored = isStored;
    }

    List<Obstacle> obstacles() {
        return obstacles;
    }

    /** Returns the messages about JDK types that can be rolled back but not saved, by their paths. */
    Map<String, String> withoutSerializer() {
        return withoutSerializer;
    }

    /** Adds a certain obstacle, whose reason is a relative clause. */
    void refuse(Step step, String reason) {
        StateWalk.LibraryField library = step.library();
        // The remedy for an element drops its whole collection, including the keys of a map.
        boolean isElement = step.path().endsWith("[]") || step.path().endsWith(".key()");
        String condition = isStored && isElement && dropsData(step) ? "if the field holds no data, " : "";
        refuse(step, reason, library == null ? condition + step.remedy() : inLibrary(library, step));
    }

    /** Adds the obstacle of a class that inherits state from the JDK. A recorded value keeps the step's remedy. */
    void refuseSubclassOfPlatform(Step step, ClassModel type, boolean isRecorded) {
        String base = Display.dotted(String.valueOf(type.superName()));
        String remedy = isRecorded
                ? step.remedy()
                : remediesKeepingData(
                        step,
                        step.library() == null
                                ? Remedies.forSubclassOf(base) + "; if it holds no data"
                                : "keep its data in supported types; " + IF_SERVICE);
        refuse(step, "which extends " + base + " and inherits its state", remedy);
    }

    void refuseSubclassWithForm(Step step) {
        refuse(step, Remedies.FORM_OF_SUBCLASS, Remedies.WITHOUT_FORM);
    }

    private void refuse(Step step, String reason, String remedy) {
        if (markReported(step)) {
            obstacles.add(new Obstacle(
                    step.path() + " is a " + step.displayName() + ", " + reason + ", so it cannot be "
                            + (isStored ? "saved" : "captured") + "; "
                            + remedy,
                    /* certain= */ true,
                    step.library()));
        }
    }

    void warnOfLambda(Step step) {
        if (markReported(step)) {
            obstacles.add(new Obstacle(
                    step.path() + " is a " + step.displayName()
                            + ", and a lambda, which is code, cannot be saved; have a class of your own implement it, or "
                            + step.remedy() + (dropsData(step) ? " if it holds no data" : ""),
                    /* certain= */ false,
                    step.library()));
        }
    }

    private static boolean dropsData(Step step) {
        return step.remedy().endsWith("@Ephemeral");
    }

    /** Records that a step is reported. Returns false if it is hidden, or the same field was reported before. */
    private boolean markReported(Step step) {
        return !step.hidden() && reported.add(step.displayName() + "; " + step.remedy() + step.library());
    }

    /** Adds a JDK type to {@link #withoutSerializer} if it cannot be saved. A mere supertype needs no serializer. */
    void noteIfWithoutSerializer(Step step, String name) {
        if (!step.hidden() && !step.isSupertype() && TypeVerdicts.isPlatform(name) && JdkTypes.isUnsupported(name)) {
            // A codec saves a value, but does not roll it back, so it is no remedy for a class that cannot be captured.
            String remedy = JdkTypes.isUncapturable(name) ? Remedies.UNCAPTURABLE : Remedies.UNSUPPORTED;
            if (step.library() != null) {
                obstacles.add(new Obstacle(
                        step.path() + " has no serializer; " + inLibrary(step.library(), step),
                        /* certain= */ false,
                        step.library()));
                return;
            }
            withoutSerializer.put(
                    step.path(),
                    step.path() + " is a " + step.displayName() + ", which has no serializer, so it cannot be saved; "
                            + remediesKeepingData(step, remedy));
        }
    }

    /** Remembers how the search has reached a library's class, for {@link #inField}. */
    void addLibraryClass(String name, Step step) {
        libraryClasses.putIfAbsent(name, step);
    }

    /**
     * Describes a problem with a field of a class. The user cannot change a library's class, so its problem is reported
     * for the application's field that leads to it.
     */
    String inField(ClassModel type, String field, String problem, String remedy, boolean holdsCollection) {
        Step step = libraryClasses.get(type.name());
        return step == null
                ? type.simpleName() + "." + field + " " + problem + "; " + remedy
                : step.path() + " is a " + step.displayName() + ", whose field " + field + " " + problem + "; "
                        + remediesKeepingData(step, "keep its data in supported types; " + IF_SERVICE)
                        + (holdsCollection ? "" : "; " + EphemeralSetting.advice(type.binaryName(), field));
    }

    boolean isOfLibrary(ClassModel type) {
        return libraryClasses.containsKey(type.name());
    }

    /** The step's own remedy would drop the whole object of the library, with all its data. */
    private static String inLibrary(StateWalk.LibraryField field, Step step) {
        return remediesKeepingData(step, IF_SERVICE) + "; " + EphemeralSetting.advice(field.className(), field.name());
    }

    /** Returns a remedy that keeps the data, followed by the step's own, which would drop it. */
    private static String remediesKeepingData(Step step, String remedy) {
        return remedy + ", " + step.remedy();
    }
}
