package dev.reknit.cli.location;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreView;
import java.io.PrintWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The argument that selects the store of a command. */
public class StoreArguments extends KeyArguments {
    /**
     * The maximum number of times that a store in use is read. A write in progress can look like damage, but only real
     * damage looks the same each time.
     */
    public static final int LOOKS = 5;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Parameters(
            index = "0",
            paramLabel = "FOLDER",
            converter = LocationArguments.StoreOrSite.class,
            description = "The folder of the store, or its database URL, followed by #NAME unless the store is"
                    + " named default.")
    private String place = "reknit-store";

    /** Returns the location of the store. */
    public StoreLocation place() {
        return new StoreLocation(place);
    }

    /** Returns the argument as a process id; null unless it is a number. */
    public final @Nullable Long pid() {
        return place.matches("\\d{1,18}") ? Long.valueOf(place) : null;
    }

    /** Returns a view of the current state of the store. Takes no lock, so another process may have it open. */
    public final StoreView view() {
        return view(place());
    }

    public final StoreView view(StoreLocation store) {
        Folder folder = store.pin();
        warnOfCluster(store);
        return view(folder, keys());
    }

    public static StoreView view(Folder folder, @Nullable KeyProvider given) {
        KeyProvider keys = given == null ? new GivenKeys(null) : given;
        StoreView view = StoreView.of(folder, keys);
        for (int i = 1; i < LOOKS && isDamaged(view); i++) {
            StoreView again = StoreView.of(folder, keys);
            i = Objects.equals(again.flaw(), view.flaw()) ? LOOKS : i;
            view = again;
        }
        return view;
    }

    /** Warns on standard error if the store has been converted to a cluster, since its own files are then outdated. */
    public final void warnOfCluster(StoreLocation store) {
        String warning = ClusterFiles.warning(store.pathIfAny());
        if (warning != null) {
            command.commandLine().getErr().println(warning);
        }
    }

    public static boolean isDamaged(StoreView view) {
        return view.flaw() != null && view.flaw().kind() == Flaw.Kind.DAMAGED;
    }

    /** Describes the damage to the journal; returns null if there is none. */
    public final @Nullable String damage(StoreView view) {
        return isDamaged(view)
                ? "The journal is damaged after position " + view.durable()
                        + ", and not shown from there on. See: reknit verify " + Texts.argument(place().toString())
                : null;
    }

    /** Prints the damage to the journal, if any, and returns the matching exit code. */
    public final int reportDamage(StoreView view, PrintWriter out) {
        String damage = damage(view);
        if (damage == null) {
            return 0;
        }
        out.println(damage);
        return ExitCode.FOUND;
    }
}
