package it;

import static dev.reknit.runtime.Guard.policy;

import dev.reknit.BreakerScope;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Prints the result, or the failure, of each feature that the arguments name. */
public class Main {
    public static void main(String[] features) {
        for (String each : features) {
            try {
                System.out.println(each + "=" + use(each, new Service()));
            } catch (Exception | LinkageError failure) {
                System.out.println(each + " failed: " + failure);
            }
        }
    }

    private static Object use(String feature, Service service) throws Exception {
        return switch (feature) {
            case "retry" -> service.retried(BreakerScope.METHOD);
            case "all" -> service.all("key");
            case "cached" -> service.cached() + service.cached();
            case "pool" -> service.pool.getAsInt();
            case "guard" -> Guard.of("guard", policy(Retry.class)).call(service::third);
            case "rollback" -> service.rolledBack();
            case "files" -> restoredFile();
            case "durable" -> backedUpCount();
            case "read" -> new Ledger().runs();
            default -> throw new IllegalArgumentException(feature);
        };
    }

    private static String restoredFile() throws IOException {
        Path file = Files.writeString(Files.createDirectories(Path.of("files")).resolve("report"), "intact");
        try {
            Service.overwrite(file);
            return "no failure";
        } catch (IOException expected) {
            return Files.readString(file);
        }
    }

    private static int backedUpCount() {
        Ledger ledger = new Ledger();
        int count = ledger.add();
        Checkpoints.checkpoint(ledger);
        Backups.now();
        return count;
    }
}
