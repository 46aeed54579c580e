package dev.reknit.samples.banktransfer;

import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/**
 * The command line. {@code torture} takes the number of times to kill the process; {@code ledger} does the same with a
 * ledger in PostgreSQL; {@code work} takes the number of threads and an optional ledger URL.
 */
public final class BankTransferSample {
    private BankTransferSample() {}

    /** Runs the sample. The exit code is 1 if money or a transfer is missing, and 2 if the arguments are wrong. */
    public static void main(String[] arguments) throws IOException, InterruptedException, SQLException {
        String command = arguments.length > 0 ? arguments[0] : "torture";
        int number = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 10;
        switch (command) {
            case "work" -> Tellers.start(number, arguments.length > 2 ? Ledger.at(arguments[2]) : null, System.out);
            case "torture" -> {
                Path folder = Files.createTempDirectory("bank-transfer");
                System.exit(new Torture(folder, null, System.out).run(number) ? 0 : 1);
            }
            case "ledger" -> {
                Path folder = Files.createTempDirectory("bank-transfer");
                boolean right;
                try (PostgresServer ledger = new PostgresServer()) {
                    right = new Torture(folder, ledger, System.out).run(number);
                }
                System.exit(right ? 0 : 1);
            }
            default -> {
                System.err.println(command + ": no such command; allowed: torture, ledger, work");
                System.exit(2);
            }
        }
    }
}
