package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.SiteArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code reknit standby SITE --to FOLDER}. */
@Command(
        name = "standby",
        mixinStandardHelpOptions = true,
        description = {
            "Keeps a local standby of a shipped store up to date, for reads and a fast takeover.",
            "Polls until the folder has taken over. Changes nothing at the site."
        })
public final class StandbyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SiteArguments arguments = new SiteArguments();

    @Option(names = "--once", description = "Exits when the folder is up to date.")
    private boolean once;

    @Option(names = "--every", paramLabel = "SECONDS", description = "The pause between polls. Default: 1.")
    private int every = 1;

    private long lastReported = -1;

    @Override
    public Integer call() throws IOException {
        if (arguments.to == null && arguments.backups == null) {
            throw new ParameterException(
                    spec.commandLine(), "Specify a destination: --to FOLDER, --backups FOLDER, or both");
        }
        try (Standby standby = arguments.standby()) {
            update(standby);
            if (!once) {
                follow(standby);
            }
        }
        return 0;
    }

    private void follow(Standby standby) throws IOException {
        String trouble = null;
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(Math.max(1, every)));
            if (hasTakenOver()) {
                return;
            }
            try {
                update(standby);
                trouble = null;
            } catch (StoreException e) {
                if (!Objects.equals(trouble, e.getMessage()) && !hasTakenOver()) {
                    trouble = e.getMessage();
                    spec.commandLine().getErr().println("reknit: " + trouble + " Retrying.");
                    spec.commandLine().getErr().flush();
                }
            }
        }
    }

    private boolean hasTakenOver() throws IOException {
        if (arguments.to == null) {
            return false;
        }
        try (Folder folder = new StoreLocation(arguments.to).openToRead()) {
            return !folder.list().contains(FolderStore.STANDBY);
        }
    }

    private void update(Standby standby) throws IOException {
        if (arguments.to != null) {
            try (Folder folder = SiteArguments.open(arguments.to)) {
                report(standby.update(folder));
            }
        }
        if (arguments.backups != null) {
            try (Folder folder = SiteArguments.open(arguments.backups)) {
                if (!standby.updateBackups(folder) && once) {
                    throw new CannotException(
                            "No backups were shipped to " + arguments.site + ". Set backup.to at the primary.");
                }
            }
        }
    }

    private void report(Standby.Shipment shipment) {
        if (shipment.position() != lastReported) {
            lastReported = shipment.position();
            PrintWriter out = spec.commandLine().getOut();
            out.println(
                    arguments.json
                            ? Json.of(SiteArguments.asMap(shipment))
                            : "position " + lastReported + ", as of " + shipment.time());
            out.flush();
        }
    }
}
