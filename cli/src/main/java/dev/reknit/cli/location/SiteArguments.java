package dev.reknit.cli.location;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.shipping.SiteRepositories;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLockedException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select the site that a command fetches from, and the destination. */
public final class SiteArguments {
    public static final String DESCRIPTION = "The site that the store is shipped to: a folder, sftp://… or s3://….";

    static final String REPOSITORY =
            "One of the repositories shipped to a site, from reknit generations; by default the latest.";

    /** How long to wait for a locked folder. A standby locks the folder briefly each time it checks for updates. */
    private static final long LOCKED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    @Parameters(
            index = "0",
            paramLabel = "SITE",
            converter = LocationArguments.Address.class,
            description = DESCRIPTION)
    public String site = "";

    @Option(
            names = "--to",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description = "The local folder or database URL of the store: an existing standby, or an empty one.")
    @Nullable
    public String to;

    @Option(
            names = "--backups",
            paramLabel = "FOLDER",
            converter = LocationArguments.Store.class,
            description = "Fetch the backups of the store, too, into this folder.")
    @Nullable
    public String backups;

    @Option(names = "--repository", paramLabel = "NAME", description = REPOSITORY)
    public String repository = "";

    @Option(
            names = "--generation",
            paramLabel = "NAME",
            description = "An earlier state of the store, from reknit generations; by default the newest.")
    @Nullable
    String generation;

    @Option(names = "--json", description = "Prints one JSON object per line.")
    public boolean json;

    public Standby standby() {
        Standby standby = standby(site);
        standby.useRepository(repository);
        if (generation != null) {
            standby.useGeneration(generation);
        }
        return standby;
    }

    public static Standby standby(String site) {
        ClassLoader loader = SiteArguments.class.getClassLoader();
        try {
            return new Standby(SiteRepositories.retrying(site, loader), loader);
        } catch (IllegalArgumentException e) {
            throw new CannotException("The site cannot be used: " + e.getMessage() + ".");
        }
    }

    public static Folder open(String place) {
        long began = System.nanoTime();
        while (true) {
            try {
                return new StoreLocation(place).create();
            } catch (StoreLockedException e) {
                if (System.nanoTime() - began > LOCKED_NANOS) {
                    throw e;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    public static Map<String, Object> asMap(Standby.Shipment shipment) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("token", shipment.token());
        map.put("position", shipment.position());
        map.put("time", shipment.time().toString());
        map.put("bytes", shipment.bytes());
        return map;
    }
}
